import { minBy } from 'es-toolkit';
import { failuresIn, type PatternDetector, type Sample } from './sample.js';
import { findFailureThreshold } from './split.js';
import type { TimeSpan } from './time-spans.js';

/** Counts the leading items of a sorted list that meet a condition, by binary search. */
function countLeading(sorted: readonly number[], meets: (value: number) => boolean): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (meets(sorted[middle] ?? 0)) low = middle + 1;
    else high = middle;
  }
  return low;
}

const ascending = (values: readonly number[]): readonly number[] => values.toSorted((a, b) => a - b);

/** Returns, for each request, how many other requests overlapped it in time. */
function overlapCounts(spans: readonly TimeSpan[]): readonly number[] {
  const starts = ascending(spans.map(({ fromMs }) => fromMs));
  const ends = ascending(spans.map(({ toMs }) => toMs));
  return spans.map(({ fromMs, toMs }) => {
    const startedByItsEnd = countLeading(starts, (startMs) => startMs <= toMs);
    const endedBeforeItsStart = countLeading(ends, (endMs) => endMs < fromMs);
    // The requests that had started by its end, and had not ended before its start, overlap it. One of them is the request itself.
    return startedByItsEnd - endedBeforeItsStart - 1;
  });
}

/** Returns, for each request, how many successful requests were in flight when it was sent. A rejected request occupies no worker. */
function inFlightCounts(samples: readonly Sample[]): readonly number[] {
  let endsMs: number[] = [];
  return samples.map(({ fromMs, toMs, failed }) => {
    endsMs = endsMs.filter((ms) => ms > fromMs);
    const inFlight = endsMs.length;
    if (!failed) endsMs.push(toMs);
    return inFlight;
  });
}

/** Fewer failures may be chance, or the effect of a restart. */
const MIN_FAILURES = 3;

/**
 * Detects requests that fail while many others are under way, as at a limit on connections or workers. Of two measures of the load, it
 * takes the one that is less likely to fit the failures by chance.
 *
 * @example In each burst of 8 requests, 4 succeed and the other 4 fail. Single requests always succeed. The limit is 4.
 */
export const detectFailuresByLoad: PatternDetector = (samples) => {
  if (failuresIn(samples).length < MIN_FAILURES) return undefined;
  // The requests of a burst may arrive in another order than they were sent. The count of overlaps does not depend on that order.
  const measuresOfLoad = [inFlightCounts(samples), overlapCounts(samples)];
  const thresholds = measuresOfLoad.flatMap((loads) => findFailureThreshold(samples, loads) ?? []);
  const best = minBy(thresholds, ({ logPValue }) => logPValue);
  if (best === undefined) return undefined;
  return { ...best, pattern: 'by-load', detail: `while ${best.limit} or more others were in flight` };
};
