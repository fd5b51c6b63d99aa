import type { Judging } from '../checks/core/judging.js';
import { pauseAfter } from '../checks/core/retries.js';
import type { SpecStep } from '../model/spec.js';
import { type CallResult, withEvaluation } from './call-result.js';
import { undecided } from './expect/mismatch.js';

/** Each poll of a chat costs a completion, so it gets fewer polls. */
const MAX_POLLS = { cheap: 50, spends: 10 } as const;

/** If this machine sends a poll more than this long after the deadline, a pass does not prove that the deadline was met. */
const SENDING_TOLERANCE_MS = 500;

function pauseBefore(poll: number, { effect, withinMs = 0 }: SpecStep): number {
  if (effect === 'spends') return Math.ceil(withinMs / MAX_POLLS.spends);
  return Math.max(pauseAfter(poll), Math.ceil(withinMs / MAX_POLLS.cheap));
}

/** Returns the maximum number of times that a step is sent to one target. */
export function maxPolls(step: SpecStep): number {
  let polls = 1;
  for (let waitedMs = 0; waitedMs < (step.withinMs ?? 0); polls++) waitedMs += pauseBefore(polls, step);
  return polls;
}

function withDeadlineInReason(called: CallResult, withinMs: number): CallResult {
  const { result } = called;
  return { ...called, result: { ...result, reason: `${result.reason} (still after ${withinMs / 1000} s)` } };
}

/**
 * Repeats a step of a spec until it passes or its `within` deadline expires. The `time` of the result covers the whole wait.
 * @param sinceMs when the previous step ended; for the first step of a spec, the deadline counts from its first request
 */
export function* poll(
  step: SpecStep,
  sinceMs: number | undefined,
  send: (poll: number, pauseMs?: number) => Judging<CallResult>,
): Judging<CallResult> {
  const { withinMs } = step;
  let called = yield* send(0);
  if (withinMs === undefined || called.time === undefined) return called;
  const startMs = sinceMs ?? called.time.sentMs;
  for (let count = 1; called.time !== undefined; count++) {
    const { sentMs, endMs } = called.time;
    const waited = { ...called, time: { sentMs: startMs, endMs } };
    if (called.result.status === 'pass' && sentMs - startMs > withinMs + SENDING_TOLERANCE_MS) {
      const why = `it was met, but this run sent the request only after ${sentMs - startMs} ms, and the spec allows ${withinMs} ms`;
      return { ...waited, result: withEvaluation(called.result, undecided(why, 'busy')) };
    }
    if (called.result.status !== 'fail') return waited;
    const leftMs = startMs + withinMs - endMs;
    if (leftMs <= 0) return withDeadlineInReason(waited, withinMs);
    called = yield* send(count, Math.min(pauseBefore(count, step), leftMs));
    // The runner does not repeat a call that failed at a provider, so that failure is the result.
    if (called.result.data.because === 'would-trip-cooldown') return waited;
  }
  return called;
}
