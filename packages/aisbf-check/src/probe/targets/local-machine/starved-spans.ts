export interface Slice {
  readonly fromMs: number;
  readonly toMs: number;
  readonly delayMs: number;
  /** The time spent waiting for a CPU, or undefined if the system does not report it. */
  readonly waitedMs: number | undefined;
}

/** An event loop delay of this length makes a prompt response look late, and an open connection look lost. */
const STARVED_LOOP_DELAY_MS = 500;
/** A process that waits for a CPU this share of its time runs 5 times slower. Smaller shares are normal load and cost milliseconds. */
export const STARVED_WAITING_SHARE = 0.8;

const isStarved = ({ fromMs, toMs, delayMs, waitedMs = 0 }: Slice): boolean =>
  delayMs >= STARVED_LOOP_DELAY_MS || waitedMs >= STARVED_WAITING_SHARE * (toMs - fromMs);

/** Returns the periods in which this process was starved of CPU, each as `[fromMs, toMs]`. Adjacent slices are merged. */
export function starvedSpans(slices: readonly Slice[]): readonly (readonly [number, number])[] {
  const spans: (readonly [number, number])[] = [];
  for (const { fromMs, toMs } of slices.filter(isStarved)) {
    const last = spans.at(-1);
    if (last !== undefined && last[1] >= fromMs) spans[spans.length - 1] = [last[0], toMs];
    else spans.push([fromMs, toMs]);
  }
  return spans;
}
