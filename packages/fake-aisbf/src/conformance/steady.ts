import type { Behaviour } from './behaviour.js';
import { type Node, responseOf } from './node-client.js';
import type { Sight } from './verify.js';

// A behaviour is a conformance test: a request, and a `show` function that normalises the response. A `Sight` is the observation of one
// behaviour on a node, with the normalised response in `seen`. This file checks that the node gives the same response every time.

/** A load balancer rarely alternates between more nodes than this. */
const REPETITIONS = 3;

/** Returns whether repeated requests get the same response. A failed request does not count as a difference. */
async function isSteady(node: Node, { request, show }: Behaviour, firstResponse: string): Promise<boolean> {
  for (let time = 0; time < REPETITIONS; time += 1) {
    const response = await responseOf(node, request).then(show, () => firstResponse);
    if (response !== firstResponse) return false;
  }
  return true;
}

/**
 * Repeats the requests whose responses differed from a recorded AISBF release (`ids`), and marks varying responses as `unsteady`.
 * A varying response means that the address leads to several nodes, so the difference cannot be attributed to the node under test.
 */
export async function steadied(
  node: Node,
  behaviours: readonly Behaviour[],
  observations: readonly Sight[],
  ids: ReadonlySet<string>,
): Promise<readonly Sight[]> {
  const results: Sight[] = [];
  for (const observation of observations) {
    const behaviour = behaviours.find(({ id }) => id === observation.id);
    const needsRepeat = observation.seen !== undefined && behaviour !== undefined && ids.has(observation.id);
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
