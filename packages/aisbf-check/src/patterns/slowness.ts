import { isMeanwhile, lengthOf, type Span } from './moments.js';
import { isSlow, type SlowThreshold } from './slow-thresholds.js';

/** A component is called slow only after this many slow responses. Fewer may all come from one pause. */
export const FEWEST_SLOW = 6;

/** The evidence that a component is slow for every request. */
export interface Slowness<T extends Span> {
  /** The component's quickest responses. There are enough of them that a single pause of this machine cannot have delayed them all. */
  readonly quickest: readonly T[];
  /** The total number of the component's responses. */
  readonly of: number;
  /** The duration of the component's quickest response. */
  readonly ms: number;
  /** The duration of the quickest response of any other component in the same seconds. */
  readonly othersMs: number;
}

export interface SlownessLimits {
  /** The minimum number of responses that is needed for a result. */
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
  const overlapsAResponse = (other: Span): boolean => responses.some((response) => isMeanwhile(response, other));
  const baseline = quickestFirst(others).find(overlapsAResponse);
  // Without a baseline the component is compared with itself, and so is not slow.
  const othersMs = baseline === undefined ? ms : Math.round(lengthOf(baseline));
  return isSlow(ms, threshold, othersMs) ? { quickest, of: responses.length, ms, othersMs } : undefined;
}
