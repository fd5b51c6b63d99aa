import { InvalidArgumentError } from 'commander';
import type { Cost } from '../../engine/check.js';

const MS_PER_UNIT = { s: 1_000, m: 60_000, h: 3_600_000 } as const;
const MIN_TIMEOUT_MS = 5 * MS_PER_UNIT.m;
/** These are typical durations on a slow cluster. */
const SLOW_REQUEST_MS = 100;
const SLOW_COMPLETION_MS = 2_000;

const isUnit = (text: string): text is keyof typeof MS_PER_UNIT => Object.hasOwn(MS_PER_UNIT, text);

/**
 * Converts `90s`, `5m` or `1h` to milliseconds.
 * @throws {InvalidArgumentError} for any other format, and for a duration of 0
 */
export function parseDuration(text: string): number {
  const [, count = '', unit = ''] = /^(\d+)([smh])$/.exec(text.trim()) ?? [];
  const ms = isUnit(unit) ? Number(count) * MS_PER_UNIT[unit] : 0;
  if (ms > 0) return ms;
  throw new InvalidArgumentError(`'${text}' is not a valid duration: write 90s, 5m or 1h.`);
}

/** Returns the default time limit of a run: twice its worst-case duration on a slow cluster, and at least 5 minutes. */
export function defaultTimeoutMs({ requests, completions }: Cost, nodeCount: number): number {
  const slowRunMs = (requests * SLOW_REQUEST_MS + completions * SLOW_COMPLETION_MS) / Math.max(1, nodeCount);
  return Math.max(MIN_TIMEOUT_MS, 2 * slowRunMs);
}
