import type { Limits } from '../cluster-file/cluster.js';
import { chatTimeouts, LATENCY_MARGIN_MS, plainTimeouts } from '../cluster-file/timeouts.js';
import type { SpecStep } from '../model/spec.js';

export const timeLimitsOf = ({ expect }: SpecStep): readonly number[] =>
  expect.flatMap((expected) => (expected.kind === 'maxLatencyMs' || expected.kind === 'maxFirstTokenMs' ? expected.limit : []));

/**
 * Returns the time-out of a spec's step, or undefined if the default limits apply. The time-out exceeds the latency that the spec accepts,
 * so that a late response is measured instead of aborted.
 */
export function timeoutOf(limits: Limits, step: SpecStep): number | undefined {
  const { effect, timeoutMs } = step;
  const accepted = timeLimitsOf(step);
  if (timeoutMs !== undefined || accepted.length === 0) return timeoutMs;
  const neededMs = Math.max(...accepted) + LATENCY_MARGIN_MS;
  const { headersTimeoutMs } = effect === 'spends' ? chatTimeouts(limits, []) : plainTimeouts(limits);
  return neededMs > headersTimeoutMs.ms ? neededMs : undefined;
}
