import type { Judging } from '../checks/core/judging.js';
import { pauseMsAfterPolls } from '../checks/core/retries.js';
import type { SpecStep } from '../model/spec.js';
import { type CallResult, withEvaluation } from './call-result.js';
import { undecided } from './expect/mismatch.js';

// A step of a spec (a test that the user wrote) may have a deadline, such as `within: 2s`. The step is then polled until it passes.

/** The limits on repeats. A step that calls a paid provider has the effect `spends`. All other steps are cheap. */
const MAX_POLLS = { cheap: 50, spends: 10 } as const;

/** A busy machine may send a poll late. If a poll is later than the deadline plus this tolerance, its pass is inconclusive. */
const SENDING_TOLERANCE_MS = 500;

/** Returns the pause in milliseconds before a poll. The pause is long enough to keep the number of polls within `MAX_POLLS`. */
function pauseBefore(pollNumber: number, { effect, withinMs = 0 }: SpecStep): number {
  if (effect === 'spends') return Math.ceil(withinMs / MAX_POLLS.spends);
  return Math.max(pauseMsAfterPolls(pollNumber), Math.ceil(withinMs / MAX_POLLS.cheap));
}

/** Returns the maximum number of times that a step is sent to one target. */
export function maxPolls(step: SpecStep): number {
  let polls = 1;
  let waitedMs = 0;
  while (waitedMs < (step.withinMs ?? 0)) {
    waitedMs += pauseBefore(polls, step);
    polls++;
  }
  return polls;
}

function withDeadlineInReason(callResult: CallResult, withinMs: number): CallResult {
  const { result } = callResult;
  return { ...callResult, result: { ...result, reason: `${result.reason} (still after ${withinMs / 1000} s)` } };
}

/**
 * Repeats a step until it passes or its deadline expires. The `time` of the result covers the whole wait.
 * This is a generator (`Judging`) that yields requests to the runner, so `yield*` reads like `await`.
 * @param sinceMs when the previous step ended. The deadline counts from that time, or else from this step's first request.
 */
export function* poll(
  step: SpecStep,
  sinceMs: number | undefined,
  send: (pollNumber: number, pauseMs?: number) => Judging<CallResult>,
): Judging<CallResult> {
  const { withinMs } = step;
  let latest = yield* send(0);
  // `time` is undefined if the request was not sent.
  if (withinMs === undefined || latest.time === undefined) return latest;
  const startMs = sinceMs ?? latest.time.sentMs;
  for (let pollNumber = 1; latest.time !== undefined; pollNumber++) {
    const { sentMs, endMs } = latest.time;
    const withTotalTime = { ...latest, time: { sentMs: startMs, endMs } };
    const wasSentTooLate = sentMs - startMs > withinMs + SENDING_TOLERANCE_MS;
    if (latest.result.status === 'pass' && wasSentTooLate) {
      const why = `it was met, but this run sent the request only after ${sentMs - startMs} ms, and the spec allows ${withinMs} ms`;
      return { ...withTotalTime, result: withEvaluation(latest.result, undecided(why, 'busy')) };
    }
    if (latest.result.status !== 'fail') return withTotalTime;
    const leftMs = startMs + withinMs - endMs;
    if (leftMs <= 0) return withDeadlineInReason(withTotalTime, withinMs);
    latest = yield* send(pollNumber, Math.min(pauseBefore(pollNumber, step), leftMs));
    // A node disables a provider that fails repeatedly (cooldown). If the runner skips a poll to prevent that, the previous failure stands.
    if (latest.result.data.because === 'would-trip-cooldown') return withTotalTime;
  }
  return latest;
}
