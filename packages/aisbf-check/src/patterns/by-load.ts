import { minBy } from 'es-toolkit';
import { failuresIn, type PatternDetector, type Sample } from './sample.js';
import { findFailureThreshold } from './split.js';
import type { TimeSpan } from './time-spans.js';

/** Counts the leading items of a sorted list that meet a condition, by binary search. */
function countLeading(sorted: readonly number[], meets: (value: number) => boolean): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (meets(sorted[middle] ?? 0)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns, for each request, how many other requests overlapped it in time. */
function overlapCounts(spans: readonly TimeSpan[]): readonly number[] {
  const starts = spans.map(({ fromMs }) => fromMs).toSorted((a, b) => a - b);
  const ends = spans.map(({ toMs }) => toMs).toSorted((a, b) => a - b);
  return spans.map(({ fromMs, toMs }) => {
    const startedByItsEnd = countLeading(starts, (startMs) => startMs <= toMs);
    const endedBeforeItsStart = countLeading(ends, (endMs) => endMs < fromMs);
    return startedByItsEnd - endedBeforeItsStart - 1;
  });
}

/** Returns, for each request, how many successful requests were in flight when it was sent. */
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

export const detectFailuresByLoad: PatternDetector = (samples) => {
  if (failuresIn(samples).length < MIN_FAILURES) return undefined;
  // Two measures of load are tried. The count in flight is exact only if requests arrive in the order in which they were sent.
  const thresholds = [inFlightCounts(samples), overlapCounts(samples)].flatMap((loads) => findFailureThreshold(samples, loads) ?? []);
  const best = minBy(thresholds, ({ logPValue }) => logPValue);
  return best && { ...best, pattern: 'by-load', detail: `while ${best.limit} or more others were in flight` };
};
