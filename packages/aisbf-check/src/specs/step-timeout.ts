import type { Limits } from '../cluster-file/cluster.js';
import { chatTimeouts, LATENCY_MARGIN_MS, nonChatTimeouts } from '../cluster-file/timeouts.js';
import type { SpecStep } from '../model/spec.js';

export function timeLimitsOf({ expect }: SpecStep): readonly number[] {
  const limitsMs: number[] = [];
  for (const expected of expect) {
    if (expected.kind === 'maxLatencyMs' || expected.kind === 'maxFirstTokenMs') limitsMs.push(expected.limit);
  }
  return limitsMs;
}

/**
 * Returns the time-out of a step, or undefined if the default time-out is long enough. The step's own `timeoutMs` takes precedence.
 * Otherwise the time-out exceeds the step's latency limits, so that a late response is measured instead of aborted.
 */
export function timeoutOf(limits: Limits, step: SpecStep): number | undefined {
  const { effect, timeoutMs } = step;
  const latencyLimitsMs = timeLimitsOf(step);
  if (timeoutMs !== undefined || latencyLimitsMs.length === 0) return timeoutMs;
  const neededMs = Math.max(...latencyLimitsMs) + LATENCY_MARGIN_MS;
  if (step.action.kind === 'sql') return Math.max(neededMs, limits.storeTimeoutMs);
  const callsProvider = effect === 'spends';
  const { headersTimeoutMs } = callsProvider ? chatTimeouts(limits, []) : nonChatTimeouts(limits);
  return neededMs > headersTimeoutMs.ms ? neededMs : undefined;
}
