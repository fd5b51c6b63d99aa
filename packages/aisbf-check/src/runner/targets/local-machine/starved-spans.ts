import { STARVED_LOOP_DELAY_MS } from '../../../model/observer-health.js';

/** A short period of the run, with what slowed this process down during it. */
export interface Slice {
  readonly fromMs: number;
  readonly toMs: number;
  /** The longest delay of the event loop. */
  readonly loopDelayMs: number;
  /** The time spent waiting for a CPU, or undefined if the system does not report it. */
  readonly cpuWaitMs: number | undefined;
}

/** A process that waits for a CPU this share of its time runs 5 times slower. Smaller shares are normal load and cost milliseconds. */
export const STARVED_WAITING_SHARE = 0.8;

function isStarved({ fromMs, toMs, loopDelayMs, cpuWaitMs = 0 }: Slice): boolean {
  const hasEventLoopStalled = loopDelayMs >= STARVED_LOOP_DELAY_MS;
  const hasMostlyWaitedForCpu = cpuWaitMs >= STARVED_WAITING_SHARE * (toMs - fromMs);
  return hasEventLoopStalled || hasMostlyWaitedForCpu;
}

/**
 * Returns the periods in which this process was starved of CPU, each as `[fromMs, toMs]`. Adjacent slices are merged.
 * @example The slices 500-1000 and 1000-1500 each waited 450 ms for a CPU, and the others did not. The result is `[[500, 1500]]`.
 */
export function starvedSpans(slices: readonly Slice[]): readonly (readonly [number, number])[] {
  const spans: { readonly fromMs: number; toMs: number }[] = [];
  for (const { fromMs, toMs } of slices.filter(isStarved)) {
    const previous = spans.at(-1);
    const continuesPrevious = previous !== undefined && previous.toMs >= fromMs;
    if (continuesPrevious) previous.toMs = toMs;
    else spans.push({ fromMs, toMs });
  }
  return spans.map(({ fromMs, toMs }) => [fromMs, toMs]);
}
