import type { PatternDetector } from './sample.js';
import { scoreFailureSplit } from './split.js';

/** Deviating responses, normal responses and switches between the two must each occur at least this often, to rule out a coincidence. */
const MIN_OCCURRENCES = 2;

/**
 * Decides whether deviating and normal responses alternate, as they do when different worker processes serve them.
 * A single switch does not count. For example, all responses change once when a token is revoked.
 *
 * @param deviates for each response in order, whether it deviates from the normal response
 * @example 200, 403, 200, 403 alternates. 200, 200, 403, 403 does not.
 */
export function outcomesAlternate(deviates: readonly boolean[]): boolean {
  const deviating = deviates.filter(Boolean).length;
  const switches = deviates.filter((value, index) => index > 0 && deviates[index - 1] !== value).length;
  const normal = deviates.length - deviating;
  return Math.min(deviating, normal, switches) >= MIN_OCCURRENCES;
}

/**
 * Detects a bad worker process behind a shared port. Each new connection goes to some worker and stays with it. So some new connections
 * fail, but a connection that works keeps working.
 *
 * @example One in 3 requests on new connections fails, and none on connections that were already open.
 */
export const detectFailuresByWorker: PatternDetector = (samples) => {
  const onNewConnections = samples.filter((sample) => sample.isNewConnection);
  if (!outcomesAlternate(onNewConnections.map(({ failed }) => failed))) return undefined;
  // Only one property is tested, so the p-value needs no correction for multiple comparisons.
  const testedProperties = 1;
  const split = scoreFailureSplit(samples, (sample) => sample.isNewConnection === true, testedProperties);
  return split && { ...split, pattern: 'by-worker', detail: 'on some new connections, while open ones kept working' };
};
