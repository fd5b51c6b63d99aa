/** A stretch of time, in milliseconds since the run began. */
export interface TimeSpan {
  readonly fromMs: number;
  readonly toMs: number;
  /** The share of the span that the way from this machine to the cluster costs. The default is 0. */
  readonly distanceMs?: number;
}

/**
 * Counts the separate incidents among the time spans of slow requests. Requests that overlap share one cause, so the result is the size of
 * the largest set of spans that do not overlap. Always taking the span that ends first finds that set (interval scheduling).
 *
 * @example The spans 0–600, 100–650 and 2,000–2,600 ms are 2 incidents.
 */
export function countSeparateIncidents(spans: readonly TimeSpan[]): number {
  let count = 0;
  let lastCountedEndMs = Number.NEGATIVE_INFINITY;
  for (const { fromMs, toMs } of spans.toSorted((a, b) => a.toMs - b.toMs)) {
    if (fromMs < lastCountedEndMs) continue;
    count += 1;
    lastCountedEndMs = toMs;
  }
  return count;
}

export const spanLengthMs = ({ fromMs, toMs }: TimeSpan): number => toMs - fromMs;

/** Returns how long a request would have taken from a machine beside the cluster. */
export const netLengthMs = (span: TimeSpan): number => Math.max(0, spanLengthMs(span) - (span.distanceMs ?? 0));

export const overlaps = (a: TimeSpan, b: TimeSpan): boolean => a.fromMs < b.toMs && b.fromMs < a.toMs;

/** A request that ended at most this long before another began counts as concurrent with it. */
const SAME_MOMENT_MS = 250;

/** True if `other` overlaps `span`, or ended just before `span` began. Both then ran under the same load. */
export const overlapsOrJustPrecedes = (span: TimeSpan, other: TimeSpan): boolean =>
  other.fromMs <= span.toMs && other.toMs >= span.fromMs - SAME_MOMENT_MS;
