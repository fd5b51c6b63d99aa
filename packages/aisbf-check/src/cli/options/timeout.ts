import { InvalidArgumentError } from 'commander';
import type { Cost } from '../../engine/check.js';
import { durationMs } from '../../model/duration.js';

const MIN_TIMEOUT_MS = durationMs('5m');
/** These are typical durations on a slow cluster. */
const SLOW_REQUEST_MS = 100;
const SLOW_COMPLETION_MS = 2_000;

/**
 * Converts `90s`, `5m` or `1h` to milliseconds.
 * @throws {InvalidArgumentError} for any other format, and for a duration of 0
 */
export function parseDuration(text: string): number {
  const ms = durationMs(text);
  if (ms > 0) return ms;
  throw new InvalidArgumentError(`'${text}' is not a valid duration: write 90s, 5m or 1h.`);
}

/** Returns the default time limit of a run: twice its worst-case duration on a slow cluster, and at least 5 minutes. */
export function defaultTimeoutMs({ requests, completions }: Cost, nodeCount: number): number {
  const slowRunMs = (requests * SLOW_REQUEST_MS + completions * SLOW_COMPLETION_MS) / Math.max(1, nodeCount);
  return Math.max(MIN_TIMEOUT_MS, 2 * slowRunMs);
}
