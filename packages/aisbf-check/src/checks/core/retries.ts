/** The exponential backoff for polling until a change becomes visible. */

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
