import type { Judging } from '../engine/judging.js';
import { type PollAttempt, pauseMsAfterPolls, pollUntilFinal } from '../engine/retries.js';
import type { SpecStep } from '../model/spec.js';
import { type CallResult, withEvaluation } from './call-result.js';
import { undecided } from './expect/mismatch.js';

const MAX_POLLS = { cheap: 50, spends: 10 } as const;

/** A busy machine may send a poll late. If a poll is later than the deadline plus this tolerance, its pass is inconclusive. */
const SENDING_TOLERANCE_MS = 500;

/** The pause is long enough to keep the number of polls within `MAX_POLLS`. */
function pauseBefore(pollNumber: number, { effect, withinMs = 0 }: SpecStep): number {
  if (effect === 'spends') return Math.ceil(withinMs / MAX_POLLS.spends);
  return Math.max(pauseMsAfterPolls(pollNumber), Math.ceil(withinMs / MAX_POLLS.cheap));
}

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

const final = (result: CallResult): PollAttempt<CallResult> => ({ result, isFinal: true, pauseMs: 0 });

/**
 * Decides whether the polling of a step goes on after a poll.
 * @param deadlineStartMs when the step's deadline began to count
 */
function assessPoll(step: SpecStep, polled: CallResult, count: number, deadlineStartMs: number | undefined): PollAttempt<CallResult> {
  const { withinMs } = step;
  if (withinMs === undefined || polled.time === undefined || deadlineStartMs === undefined) return final(polled);
  const { sentMs, endMs } = polled.time;
  const withTotalTime = { ...polled, time: { sentMs: deadlineStartMs, endMs } };
  const sentAfterMs = sentMs - deadlineStartMs;
  if (polled.result.status === 'pass' && sentAfterMs > withinMs + SENDING_TOLERANCE_MS) {
    const why = `it was met, but this run sent the request only after ${sentAfterMs} ms, and the spec allows ${withinMs} ms`;
    return final({ ...withTotalTime, result: withEvaluation(polled.result, undecided(why, 'busy')) });
  }
  if (polled.result.status !== 'fail') return final(withTotalTime);
  const leftMs = deadlineStartMs + withinMs - endMs;
  if (leftMs <= 0) return final(withDeadlineInReason(withTotalTime, withinMs));
  return { result: withTotalTime, isFinal: false, pauseMs: Math.min(pauseBefore(count, step), leftMs) };
}

/**
 * The `time` of the result covers the whole wait.
 * @param sinceMs when the previous step ended. The deadline counts from that time, or else from this step's first request.
 * @param send sends the step once. Its `pollNumber` starts at 0.
 */
export function poll(
  step: SpecStep,
  sinceMs: number | undefined,
  send: (pollNumber: number, pauseMs?: number) => Judging<CallResult>,
): Judging<CallResult> {
  let deadlineStartMs = sinceMs;
  let previous: CallResult | undefined;
  return pollUntilFinal(function* (count, pauseMs): Judging<PollAttempt<CallResult>> {
    const polled = yield* send(count - 1, pauseMs);
    // If the runner skips a poll to prevent a cooldown, the previous failure stands.
    if (previous !== undefined && polled.result.data.because === 'would-trip-cooldown') return final(previous);
    deadlineStartMs ??= polled.time?.sentMs;
    const attempt = assessPoll(step, polled, count, deadlineStartMs);
    previous = attempt.result;
    return attempt;
  });
}
