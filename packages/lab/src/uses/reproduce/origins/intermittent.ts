import { range } from 'es-toolkit';
import { errorOf, hasFailed, type SentRequest } from './sent-request.js';

const CYCLE_LENGTH = 12;

/**
 * The run sends a spec once, so its turns would make an intermittent failure a permanent one. Other requests to the same place show the rate.
 * Returns a cycle with that rate, in which true is a failure, or undefined if the failure is steady.
 * @param kinds the recorded requests of each kind
 */
export function intermittentCycle(example: SentRequest, kinds: readonly (readonly SentRequest[])[]): readonly boolean[] | undefined {
  const error = errorOf(example.observation);
  const hasError = (request: SentRequest): boolean =>
    request.kind.node === example.kind.node && hasFailed(request) && errorOf(request.observation) === error;
  // A failure that begins during the run and then stays is steady.
  const recovers = (alike: readonly SentRequest[]): boolean =>
    alike.some(hasError) && !alike.slice(alike.findIndex(hasError)).every(hasFailed);
  const series = error === undefined ? [] : kinds.filter(recovers).flat();
  if (series.length < CYCLE_LENGTH) return undefined;
  const failures = Math.max(1, Math.round((CYCLE_LENGTH * series.filter(hasError).length) / series.length));
  return range(1, CYCLE_LENGTH + 1).map((turn) => (turn * failures) % CYCLE_LENGTH < failures);
}
