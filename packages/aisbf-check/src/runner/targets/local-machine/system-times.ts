import { readFileSync } from 'node:fs';

/** CPU counters since this process or the machine started. A field is absent if the system does not report it. */
export interface SystemTimes {
  /** How long this process was ready to run but had to wait for a CPU. */
  readonly cpuWaitMs?: number;
  /** The CPU time of all cores in ticks, and how much of it the hypervisor gave to other guests. */
  readonly ticks?: { readonly all: number; readonly stolen: number };
}

/** Returns the numbers in the first line of a file, or none if the file cannot be read. */
function numbersInFirstLine(path: string): readonly number[] {
  try {
    const [firstLine = ''] = readFileSync(path, 'utf8').split('\n');
    const words = firstLine.split(/\s+/);
    return words.map(Number).filter((value) => !Number.isNaN(value));
  } catch {
    return [];
  }
}

/**
 * The first line of /proc/stat has the columns user, nice, system, idle, iowait, irq, softirq and steal. The two columns after these (guest
 * and guest_nice) are not added, because user and nice already include them.
 */
const CPU_COLUMN_COUNT = 8;

/**
 * Reads the counters from Linux's /proc. On other systems the result is empty.
 * @example schedstat `5 2000000 3` and stat `cpu 10 0 5 80 1 0 0 4` give `{ cpuWaitMs: 2, ticks: { all: 100, stolen: 4 } }`.
 */
export function systemTimes(): SystemTimes {
  // The columns of schedstat are the nanoseconds on a CPU, the nanoseconds spent waiting for one, and the number of time slices.
  const [, cpuWaitNs] = numbersInFirstLine('/proc/self/schedstat');
  const columns = numbersInFirstLine('/proc/stat').slice(0, CPU_COLUMN_COUNT);
  const all = columns.reduce((sum, value) => sum + value, 0);
  const stolen = columns[CPU_COLUMN_COUNT - 1];
  return {
    ...(cpuWaitNs === undefined ? {} : { cpuWaitMs: cpuWaitNs / 1e6 }),
    ...(stolen === undefined ? {} : { ticks: { all, stolen } }),
  };
}
