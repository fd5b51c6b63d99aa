const MS_PER_UNIT: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000 };

/** Converts `90s`, `5m` or `1h` to milliseconds. Any other text gives 0. */
export function durationMs(text: string): number {
  const [, count = '', unit = ''] = /^(\d+)([smh])$/.exec(text.trim()) ?? [];
  return Number(count) * (MS_PER_UNIT[unit] ?? 0);
}
