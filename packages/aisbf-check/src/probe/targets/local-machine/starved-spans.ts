/** A stretch of the run, and how this process was served in it. */
export interface Slice {
  readonly fromMs: number;
  readonly toMs: number;
  /** How late its timers were at most. */
  readonly delayMs: number;
  /** How long it had work and no processor; undefined where the system does not tell. */
  readonly waitedMs: number | undefined;
}

/** A timer that comes so late makes a prompt response look late, and a connection that stood look lost. */
const LATE_MS = 500;
/** A process that waits this share of its time is served five times more slowly than on a free machine. Less is a machine at work, and delays milliseconds. */
export const WAITING_SHARE = 0.8;

const isStarved = ({ fromMs, toMs, delayMs, waitedMs = 0 }: Slice): boolean =>
  delayMs >= LATE_MS || waitedMs >= WAITING_SHARE * (toMs - fromMs);

/** When the process was starved, neighbouring stretches joined. */
export function starvedSpans(slices: readonly Slice[]): readonly (readonly [number, number])[] {
  const spans: (readonly [number, number])[] = [];
  for (const { fromMs, toMs } of slices.filter(isStarved)) {
    const last = spans.at(-1);
    if (last !== undefined && last[1] >= fromMs) spans[spans.length - 1] = [last[0], toMs];
    else spans.push([fromMs, toMs]);
  }
  return spans;
}
