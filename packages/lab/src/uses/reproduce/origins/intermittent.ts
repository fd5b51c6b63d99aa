import { clamp, range } from 'es-toolkit';
import { errorOf, hasFailed, type SentRequest } from './sent-request.js';

const CYCLE_LENGTH = 12;

/** Spreads failures evenly over a cycle, in which true is a failure. With the offset 0, the cycle begins with one. */
export function cycleWithRate(rate: number, offset: number): readonly boolean[] {
  const failures = clamp(Math.round(CYCLE_LENGTH * rate), 1, CYCLE_LENGTH - 1);
  return range(offset, CYCLE_LENGTH + offset).map((turn) => (turn * failures) % CYCLE_LENGTH < failures);
}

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
  return cycleWithRate(series.filter(hasError).length / series.length, 1);
}
