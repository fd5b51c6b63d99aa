import type { PatternDetector } from './sample.js';
import { scoreFailureSplit } from './split.js';

/** Deviating responses, normal responses and switches between the two must each occur at least this often, to rule out a coincidence. */
const MIN_OCCURRENCES = 2;

/**
 * Whether deviating and normal responses alternate, as they do when different worker processes serve them.
 * A single switch does not count. For example, all responses change once when a token is revoked.
 * @param deviates for each response in order, whether it deviates from the normal response
 */
export function outcomesAlternate(deviates: readonly boolean[]): boolean {
  const deviating = deviates.filter(Boolean).length;
  const switches = deviates.filter((value, index) => index > 0 && deviates[index - 1] !== value).length;
  return Math.min(deviating, deviates.length - deviating, switches) >= MIN_OCCURRENCES;
}

/** Detects a bad worker process behind a shared port: some new connections fail, but a connection that works keeps working. */
export const detectFailuresByWorker: PatternDetector = (samples) => {
  const onNewConnections = samples.filter((sample) => sample.isNewConnection);
  if (!outcomesAlternate(onNewConnections.map(({ failed }) => failed))) return undefined;
  const testedProperties = 1;
  const split = scoreFailureSplit(samples, (sample) => sample.isNewConnection === true, testedProperties);
  return split && { ...split, pattern: 'by-worker', detail: 'on some new connections, while open ones kept working' };
};
