import { readFileSync } from 'node:fs';

/** CPU counters since this process or the machine started. A field is absent if the system does not report it. */
export interface SystemTimes {
  readonly waitedMs?: number;
  /** The CPU time of all cores in ticks, and how much of it the hypervisor gave to other guests. */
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

/** The `cpu` line of /proc/stat begins with user, nice, system, idle, iowait, irq, softirq and steal. `user` already includes later columns. */
const CPU_COLUMN_COUNT = 8;

/** Reads the counters from Linux's /proc. On other systems the result is empty. */
export function systemTimes(): SystemTimes {
  const [, waitedNs] = numbersIn('/proc/self/schedstat');
  const columns = numbersIn('/proc/stat').slice(0, CPU_COLUMN_COUNT);
  const all = columns.reduce((sum, value) => sum + value, 0);
  return {
    ...(waitedNs === undefined ? {} : { waitedMs: waitedNs / 1e6 }),
    ...(columns.length < CPU_COLUMN_COUNT ? {} : { ticks: { all, stolen: columns[CPU_COLUMN_COUNT - 1] ?? 0 } }),
  };
}
