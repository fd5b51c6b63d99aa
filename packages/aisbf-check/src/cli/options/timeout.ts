import { InvalidArgumentError } from 'commander';
import type { Cost } from '../../engine/check.js';
import { durationMs } from '../../model/duration.js';

const MIN_TIMEOUT_MS = durationMs('5m');
/** These are typical durations on a slow cluster. */
const SLOW_REQUEST_MS = 100;
const SLOW_COMPLETION_MS = 2_000;
/** A node gets its chats one by one, and each may wait behind those of applications. */
const BUSY_CHAT_MS = durationMs('1m');

/**
 * Converts `90s`, `5m` or `1h` to milliseconds.
 * @throws {InvalidArgumentError} for any other format, and for a duration of 0
 */
export function parseDuration(text: string): number {
  const ms = durationMs(text);
  if (ms > 0) return ms;
  throw new InvalidArgumentError(`'${text}' is not a valid duration; write 90s, 5m or 1h.`);
}

/**
 * Returns the default time limit of a run: twice its worst-case duration on a slow cluster, and at least enough for a busy one.
 * @param requiredChats the completions of the first stage, which cannot give way to the time-out
 */
export function defaultTimeoutMs({ requests, completions }: Cost, nodeCount: number, requiredChats = 0): number {
  const slowRunMs = (requests * SLOW_REQUEST_MS + completions * SLOW_COMPLETION_MS) / Math.max(1, nodeCount);
  const busyRunMs = MIN_TIMEOUT_MS + Math.ceil(requiredChats / Math.max(1, nodeCount)) * BUSY_CHAT_MS;
  return Math.max(busyRunMs, 2 * slowRunMs);
}
