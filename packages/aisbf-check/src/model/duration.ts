const MS_PER_UNIT: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000 };

/** Converts `90s`, `5m` or `1h` to milliseconds. Any other text gives 0. */
export function durationMs(text: string): number {
  const [, count = '', unit = ''] = /^(\d+)([smh])$/.exec(text.trim()) ?? [];
  return Number(count) * (MS_PER_UNIT[unit] ?? 0);
}

const MAX_TIMER_MS = 24 * durationMs('24h');

/** Limits a delay to 24 days. Beyond 2 ** 31 ms, Node fires a timer at once, and curl rejects its time limit. */
export const timerMs = (ms: number): number => Math.min(ms, MAX_TIMER_MS);
