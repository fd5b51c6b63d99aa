import type { Judging } from '../checks/core/judging.js';
import { pauseMsAfterPolls } from '../checks/core/retries.js';
import type { SpecStep } from '../model/spec.js';
import { type CallResult, withEvaluation } from './call-result.js';
import { undecided } from './expect/mismatch.js';

// A step of a spec (a test that the user wrote) may have a deadline, such as `within: 2s`. The step is then polled until it passes.

/** A step that calls a paid provider (effect `spends`) gets fewer polls than other steps. */
const MAX_POLLS = { cheap: 50, spends: 10 } as const;

/** If this machine sends a poll more than this long after the deadline, a pass does not prove that the deadline was met. */
const SENDING_TOLERANCE_MS = 500;

/** Returns the pause in milliseconds before a poll. It is long enough to keep the number of polls within `MAX_POLLS`. */
function pauseBefore(poll: number, { effect, withinMs = 0 }: SpecStep): number {
  if (effect === 'spends') return Math.ceil(withinMs / MAX_POLLS.spends);
  return Math.max(pauseMsAfterPolls(poll), Math.ceil(withinMs / MAX_POLLS.cheap));
}

/** Returns the maximum number of times that a step is sent to one target. */
export function maxPolls(step: SpecStep): number {
  let polls = 1;
  for (let waitedMs = 0; waitedMs < (step.withinMs ?? 0); polls++) waitedMs += pauseBefore(polls, step);
  return polls;
}

function withDeadlineInReason(callResult: CallResult, withinMs: number): CallResult {
  const { result } = callResult;
  return { ...callResult, result: { ...result, reason: `${result.reason} (still after ${withinMs / 1000} s)` } };
}

/**
 * Repeats a step until it passes or its deadline expires. The `time` of the result covers the whole wait.
 * This is a generator (`Judging`) that yields requests to the runner, so `yield*` reads like `await`.
 * @param sinceMs when the previous step ended; for the first step of a spec, the deadline counts from its first request
 */
export function* poll(
  step: SpecStep,
  sinceMs: number | undefined,
  send: (poll: number, pauseMs?: number) => Judging<CallResult>,
): Judging<CallResult> {
  const { withinMs } = step;
  let latest = yield* send(0);
  // `time` is undefined if the request was not sent.
  if (withinMs === undefined || latest.time === undefined) return latest;
  const startMs = sinceMs ?? latest.time.sentMs;
  for (let count = 1; latest.time !== undefined; count++) {
    const { sentMs, endMs } = latest.time;
    const withTotalTime = { ...latest, time: { sentMs: startMs, endMs } };
    if (latest.result.status === 'pass' && sentMs - startMs > withinMs + SENDING_TOLERANCE_MS) {
      const why = `it was met, but this run sent the request only after ${sentMs - startMs} ms, and the spec allows ${withinMs} ms`;
      return { ...withTotalTime, result: withEvaluation(latest.result, undecided(why, 'busy')) };
    }
    if (latest.result.status !== 'fail') return withTotalTime;
    const leftMs = startMs + withinMs - endMs;
    if (leftMs <= 0) return withDeadlineInReason(withTotalTime, withinMs);
    latest = yield* send(count, Math.min(pauseBefore(count, step), leftMs));
    // The runner skips a poll that could put a failing provider into cooldown. The previous failure is then the result.
    if (latest.result.data.because === 'would-trip-cooldown') return withTotalTime;
  }
  return latest;
}
