import { maxBy } from 'es-toolkit';
import { failuresIn, type PatternDetector, type Sample } from './sample.js';
import { binomialCoefficient } from './statistics.js';

/** The requests at the positions `first`, `first + every` and so on failed, and no others. Positions count from 1. */
export interface Period {
  readonly every: number;
  readonly first: number;
  /** An upper bound for the probability that as many random failures would form any such period. */
  readonly chance: number;
}

/** A period is reported only if chance would produce it with at most this probability. */
const MAX_CHANCE = 0.001;
/** Fewer repetitions are no pattern, whatever their chance. */
const MIN_FAILURES = 3;

/** Counts the indexes `firstIndex`, `firstIndex + every` and so on below `total`. */
const countPositions = (total: number, every: number, firstIndex: number): number => Math.ceil((total - firstIndex) / every);

/** Counts the possible periods that would make exactly `size` of `total` requests fail. */
function countPeriodsOfSize(total: number, size: number): number {
  let count = 0;
  for (let every = 2; every <= total; every += 1) {
    for (let first = 0; first < every; first += 1) if (countPositions(total, every, first) === size) count += 1;
  }
  return count;
}

/**
 * Returns the period of the failures, if they have one that is unlikely to be chance. With f random failures among n requests, every set of
 * f positions is equally likely, so the probability of a period is (number of periods of size f) / (n choose f).
 */
export function periodOf(failed: readonly boolean[]): Period | undefined {
  const positions = failed.flatMap((isFailure, index) => (isFailure ? [index] : []));
  const [first, second] = positions;
  if (first === undefined || second === undefined || positions.length < MIN_FAILURES) return undefined;
  const every = second - first;
  const isRegular = first < every && every > 1 && positions.every((position, nth) => position === first + nth * every);
  const continuesToTheEnd = isRegular && countPositions(failed.length, every, first) === positions.length;
  if (!continuesToTheEnd) return undefined;
  const chance = countPeriodsOfSize(failed.length, positions.length) / binomialCoefficient(failed.length, positions.length);
  return chance <= MAX_CHANCE ? { every, first: first + 1, chance } : undefined;
}

/** Returns the sequences of requests that were sent one after the other. Overlapping requests are dropped, because their order of arrival is unknown. */
function sequencesIn(samples: readonly Sample[]): readonly (readonly Sample[])[] {
  const sequences: Sample[][] = [[]];
  for (const [index, sample] of samples.entries()) {
    // Times are rounded to milliseconds, so an overlap of 1 ms is ignored.
    const overlapsPrevious = (samples[index - 1]?.toMs ?? 0) > sample.fromMs + 1;
    const overlapsNext = sample.toMs > (samples[index + 1]?.fromMs ?? sample.toMs) + 1;
    if (overlapsPrevious || overlapsNext) sequences.push([]);
    else sequences.at(-1)?.push(sample);
  }
  return sequences;
}

/** If every n-th request fails, the overall failure rate should be 1/n. It may deviate from 1/n by this fraction. */
const MAX_RATE_DEVIATION = 0.2;

/** Detects that every n-th request fails. A rate limit can imitate that within one sequence, so the overall failure rate must match too. */
export const detectEveryNthFailing: PatternDetector = (samples) => {
  const longestSequence = maxBy(sequencesIn(samples), ({ length }) => length) ?? [];
  const period = periodOf(longestSequence.map(({ failed }) => failed));
  if (period === undefined) return undefined;
  const relativeRate = (period.every * failuresIn(samples).length) / samples.length;
  if (Math.abs(relativeRate - 1) > MAX_RATE_DEVIATION) return undefined;
  return { pattern: 'every-nth', detail: `exactly one in every ${period.every}`, logPValue: Math.log(period.chance) };
};
