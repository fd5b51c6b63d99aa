import { isMeanwhile, lengthOf, type Span } from './moments.js';
import { isSlow, type SlowThreshold } from './slow-thresholds.js';

/** Fewer slow responses may all come from one pause. */
export const FEWEST_SLOW = 6;

/** The evidence that a component is slow for every request. */
export interface Slowness<T extends Span> {
  /** Its quickest responses. They are so many that no single pause of this machine can have delayed them all. */
  readonly quickest: readonly T[];
  /** The number of its responses. */
  readonly of: number;
  /** The duration of its quickest response, and of the quickest response of other components in the same seconds. */
  readonly ms: number;
  readonly othersMs: number;
}

export interface SlownessLimits {
  /** The least number of responses. */
  readonly fewest?: number;
  readonly threshold?: SlowThreshold;
}

const quickestFirst = <T extends Span>(spans: readonly T[]): readonly T[] => spans.toSorted((a, b) => lengthOf(a) - lengthOf(b));

/**
 * Detects a component whose every response is slow, while other components respond many times faster. Only responses from the same seconds
 * are compared, because this machine may be busy at first and calm later.
 */
export function slownessOf<T extends Span>(
  responses: readonly T[],
  others: readonly Span[],
  { fewest = FEWEST_SLOW, threshold = 'response' }: SlownessLimits = {},
): Slowness<T> | undefined {
  const quickest = quickestFirst(responses).slice(0, fewest);
  const ms = Math.round(Math.min(...quickest.map(lengthOf)));
  if (responses.length < fewest || !isSlow(ms, threshold)) return undefined;
  const control = quickestFirst(others).find((other) => responses.some((response) => isMeanwhile(response, other)));
  const othersMs = control === undefined ? ms : Math.round(lengthOf(control));
  return isSlow(ms, threshold, othersMs) ? { quickest, of: responses.length, ms, othersMs } : undefined;
}
