import { overlapsOrJustPrecedes, spanLengthMs, type TimeSpan } from './moments.js';
import { isSlow, type SlowThreshold } from './slow-thresholds.js';

/** A component is called slow only after this many slow responses. Fewer may all come from one pause. */
export const MIN_SLOW_RESPONSES = 6;

/** The evidence that a component is slow for every request. */
export interface Slowness<T extends TimeSpan> {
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

const quickestFirst = <T extends TimeSpan>(spans: readonly T[]): readonly T[] =>
  spans.toSorted((a, b) => spanLengthMs(a) - spanLengthMs(b));

/**
 * Detects a component whose every response is slow, while other components respond many times faster. Only responses from the same seconds
 * are compared, because this machine may be busy at first and calm later.
 */
export function detectConstantSlowness<T extends TimeSpan>(
  responses: readonly T[],
  others: readonly TimeSpan[],
  { fewest = MIN_SLOW_RESPONSES, threshold = 'response' }: SlownessLimits = {},
): Slowness<T> | undefined {
  const quickest = quickestFirst(responses).slice(0, fewest);
  const ms = Math.round(Math.min(...quickest.map(spanLengthMs)));
  if (responses.length < fewest || !isSlow(ms, threshold)) return undefined;
  const overlapsAResponse = (other: TimeSpan): boolean => responses.some((response) => overlapsOrJustPrecedes(response, other));
  const baseline = quickestFirst(others).find(overlapsAResponse);
  // Without a baseline the component is compared with itself, and so is not slow.
  const othersMs = baseline === undefined ? ms : Math.round(spanLengthMs(baseline));
  return isSlow(ms, threshold, othersMs) ? { quickest, of: responses.length, ms, othersMs } : undefined;
}
