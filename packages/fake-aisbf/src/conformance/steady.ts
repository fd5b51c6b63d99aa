import type { Behaviour } from './behaviour.js';
import { type Node, responseOf } from './node-client.js';
import type { Sight } from './verify.js';

/** A load balancer rarely alternates between more nodes than this. */
const REPETITIONS = 3;

/** Returns whether repeated requests get the same response. A failed request does not count as a difference. */
async function isSteady(node: Node, { request, show }: Behaviour, seen: string): Promise<boolean> {
  for (let time = 0; time < REPETITIONS; time += 1) {
    const shown = await responseOf(node, request).then(show, () => seen);
    if (shown !== seen) return false;
  }
  return true;
}

/**
 * Repeats the requests of the behaviours in `ids`, which differ from a release, and marks those whose response varies as `unsteady`.
 * A varying response means that the address leads to several nodes, so the difference cannot be attributed to the node under test.
 */
export async function steadied(
  node: Node,
  behaviours: readonly Behaviour[],
  sights: readonly Sight[],
  ids: ReadonlySet<string>,
): Promise<readonly Sight[]> {
  const kept: Sight[] = [];
  for (const sight of sights) {
    const behaviour = behaviours.find(({ id }) => id === sight.id);
    const needsRepeat = sight.seen !== undefined && behaviour !== undefined && ids.has(sight.id);
    if (needsRepeat && !(await isSteady(node, behaviour, sight.seen)))
      kept.push({ ...sight, seen: undefined, gap: 'unsteady', why: `${sight.seen}, and something else at a second request` });
    else kept.push(sight);
  }
  return kept;
}
