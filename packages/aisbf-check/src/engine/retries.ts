const FIRST_PAUSE_MS = 20;
const MAX_PAUSE_MS = 500;

/** Returns the pause in milliseconds before the next poll. It starts short, because most changes become visible quickly, and then doubles. */
export const pauseMsAfterPolls = (pollsSent: number): number => Math.min(FIRST_PAUSE_MS * 2 ** (pollsSent - 1), MAX_PAUSE_MS);

/** Returns the maximum number of polls within this time, assuming that responses are instant. */
export function maxPollsWithin(withinMs: number): number {
  let polls = 1;
  for (let elapsedMs = 0; elapsedMs < withinMs; polls++) elapsedMs += pauseMsAfterPolls(polls);
  return polls;
}

export interface PollAttempt<Result> {
  readonly result: Result;
  readonly isFinal: boolean;
  readonly pauseMs: number;
}

/**
 * Repeats `attempt` until one is final, and returns its result. The loop is a generator and has no timer, so that a check can use it
 * and be replayed from a record. It passes on whatever `attempt` yields, such as the requests of a check.
 *
 * @param attempt makes poll number `count`, from 1, after a pause of `pauseMs`. The first poll has no pause.
 */
export function* pollUntilFinal<Result, Yielded, Received>(
  attempt: (count: number, pauseMs: number | undefined) => Generator<Yielded, PollAttempt<Result>, Received>,
): Generator<Yielded, Result, Received> {
  let latest = yield* attempt(1, undefined);
  for (let count = 2; !latest.isFinal; count++) latest = yield* attempt(count, latest.pauseMs);
  return latest.result;
}
