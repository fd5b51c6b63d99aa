import { maxBy } from 'es-toolkit';
import { failuresIn, type PatternDetector, type Sample } from './sample.js';
import { binomialCoefficient } from './statistics.js';

/** The requests at the positions `first`, `first + every` and so on failed, and no others. Positions count from 1. */
export interface Period {
  readonly every: number;
  readonly first: number;
  /** The p-value: the probability that as many random failures would form some period. */
  readonly chance: number;
}

/** The significance level: a period is reported only if chance would produce it with at most this probability. */
const MAX_P_VALUE = 0.001;
/** Fewer repetitions are no pattern, whatever their p-value. */
const MIN_FAILURES = 3;

/**
 * Counts the indexes `firstIndex`, `firstIndex + every` and so on below `total`. For a total of 10, every 4th from 1 gives 3: 1, 5 and 9.
 */
const countPositions = (total: number, every: number, firstIndex: number): number => Math.ceil((total - firstIndex) / every);

/** Counts the possible periods that would make exactly `size` of `total` requests fail. */
function countPeriodsOfSize(total: number, size: number): number {
  let count = 0;
  for (let every = 2; every <= total; every += 1) {
    for (let firstIndex = 0; firstIndex < every; firstIndex += 1) {
      if (countPositions(total, every, firstIndex) === size) count += 1;
    }
  }
  return count;
}

/**
 * Decides whether exactly every n-th request failed, from the beginning to the end, and whether that is unlikely to be chance.
 * This is an exact permutation test. With f random failures among n requests, every set of f positions is equally likely, so the p-value is
 * (number of periods with f positions) / (n choose f).
 *
 * @param failed for each request in order, whether it failed
 * @example Of 24 requests, the 1st, 5th, 9th and so on up to the 21st fail: `{ every: 4, first: 1 }`. If the 9th succeeds, there
 * is no period.
 */
export function periodOf(failed: readonly boolean[]): Period | undefined {
  const indexes = failed.flatMap((isFailure, index) => (isFailure ? [index] : []));
  if (indexes.length < MIN_FAILURES) return undefined;
  const [firstIndex = 0, secondIndex = 0] = indexes;
  const every = secondIndex - firstIndex;
  // Failures in a row are an outage, and no period.
  if (every === 1) return undefined;
  const isEvenlySpaced = indexes.every((index, nth) => index === firstIndex + nth * every);
  const beginsLate = firstIndex >= every;
  const endsEarly = indexes.length !== countPositions(failed.length, every, firstIndex);
  if (!isEvenlySpaced || beginsLate || endsEarly) return undefined;
  const chance = countPeriodsOfSize(failed.length, indexes.length) / binomialCoefficient(failed.length, indexes.length);
  return chance <= MAX_P_VALUE ? { every, first: firstIndex + 1, chance } : undefined;
}

/** Times are rounded to milliseconds, so an overlap of this length is ignored. */
const ROUNDING_MS = 1;

function isStillRunningAtStartOf(earlier: Sample | undefined, later: Sample | undefined): boolean {
  if (earlier === undefined || later === undefined) return false;
  return earlier.toMs > later.fromMs + ROUNDING_MS;
}

/**
 * Cuts the requests, which are in the order of sending, into sequences in which each had ended before the next began. A request that
 * overlaps another is dropped and ends the sequence, because their order of arrival is unknown.
 */
function sequencesIn(samples: readonly Sample[]): readonly (readonly Sample[])[] {
  const sequences: Sample[][] = [[]];
  for (const [index, sample] of samples.entries()) {
    const overlapsPrevious = isStillRunningAtStartOf(samples[index - 1], sample);
    const overlapsNext = isStillRunningAtStartOf(sample, samples[index + 1]);
    if (overlapsPrevious || overlapsNext) sequences.push([]);
    else sequences.at(-1)?.push(sample);
  }
  return sequences;
}

/** If every n-th request fails, the overall failure rate should be 1/n. It may deviate from 1/n by this fraction. */
const MAX_RATE_DEVIATION = 0.2;

/** Detects that every n-th request fails, as it does behind a round-robin balancer with one bad target. */
export const detectEveryNthFailing: PatternDetector = (samples) => {
  const longestSequence = maxBy(sequencesIn(samples), ({ length }) => length) ?? [];
  const period = periodOf(longestSequence.map(({ failed }) => failed));
  if (period === undefined) return undefined;
  // A rate limit can imitate a period within one sequence, so the failure rate of all requests must match too.
  const actualToExpectedRate = (period.every * failuresIn(samples).length) / samples.length;
  if (Math.abs(actualToExpectedRate - 1) > MAX_RATE_DEVIATION) return undefined;
  return { pattern: 'every-nth', detail: `exactly one in every ${period.every}`, logPValue: Math.log(period.chance) };
};
