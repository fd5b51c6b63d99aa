import { readFileSync } from 'node:fs';

/** Counters since this process or the machine started; what the system does not tell is absent. */
export interface SystemTimes {
  /** Milliseconds that this process had work and no processor. */
  readonly waitedMs?: number;
  /** Processor time of all cores, in ticks, and how much of it the host gave to others. */
  readonly ticks?: { readonly all: number; readonly stolen: number };
}

function numbersIn(path: string): readonly number[] {
  try {
    const [first = ''] = readFileSync(path, 'utf8').split('\n');
    return first
      .split(/\s+/)
      .map(Number)
      .filter((value) => !Number.isNaN(value));
  } catch {
    return [];
  }
}

/** Columns of the line `cpu` in /proc/stat: user nice system idle iowait irq softirq steal, then guests, which user includes. */
const COLUMNS = 8;

/** Reads the counters of Linux; elsewhere all are absent. */
export function systemTimes(): SystemTimes {
  const [, waited] = numbersIn('/proc/self/schedstat');
  const columns = numbersIn('/proc/stat').slice(0, COLUMNS);
  const all = columns.reduce((sum, value) => sum + value, 0);
  return {
    ...(waited === undefined ? {} : { waitedMs: waited / 1e6 }),
    ...(columns.length < COLUMNS ? {} : { ticks: { all, stolen: columns[COLUMNS - 1] ?? 0 } }),
  };
}
