import type { Behaviour } from './behaviour.js';
import { type Node, responseOf } from './node-client.js';
import type { Sight } from './verify.js';

/** A load balancer rarely alternates between more nodes than this. */
const REPETITIONS = 3;

/** Returns whether repeated requests get the same response, after `show` has normalised it. A failed request is not a difference. */
async function isSteady(node: Node, { request, show }: Behaviour, firstResponse: string): Promise<boolean> {
  for (let repetition = 0; repetition < REPETITIONS; repetition += 1) {
    const response = await responseOf(node, request).then(show, () => firstResponse);
    if (response !== firstResponse) return false;
  }
  return true;
}

/** A varying response means that the address leads to several nodes, so a difference cannot be attributed to the node under test. */
export async function steadied(
  node: Node,
  behaviours: readonly Behaviour[],
  observations: readonly Sight[],
  differingIds: ReadonlySet<string>,
): Promise<readonly Sight[]> {
  const results: Sight[] = [];
  for (const observation of observations) {
    const behaviour = behaviours.find(({ id }) => id === observation.id);
    const needsRepeat = observation.seen !== undefined && behaviour !== undefined && differingIds.has(observation.id);
    if (needsRepeat && !(await isSteady(node, behaviour, observation.seen)))
      results.push({
        ...observation,
        seen: undefined,
        gap: 'unsteady',
        why: `${observation.seen}, and something else at a second request`,
      });
    else results.push(observation);
  }
  return results;
}
