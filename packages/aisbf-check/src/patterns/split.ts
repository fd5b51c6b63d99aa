import { minBy } from 'es-toolkit';
import { failuresIn, type Sample } from './sample.js';
import { logChoose } from './statistics.js';

/** At most this share of the failures may lack the property. Exceptions are allowed because a run does not record every request. */
const MAX_UNEXPLAINED_SHARE = 0.1;
/** At most this share of the requests without the property may fail. */
const MAX_FAILURE_RATE_WITHOUT_PROPERTY = 0.25;

/** Callers regard a property as the whole explanation if at least this share of the requests with it fail. */
export const NEARLY_ALL = 0.9;

/** Describes how well a property of requests, such as "is a write", separates the failed from the successful ones. */
export interface Split {
  /** The failure rate of the requests that have the property. */
  readonly failureRate: number;
  /** The logarithm of the probability that the property would separate random failures equally well. */
  readonly logPValue: number;
}

/**
 * Decides whether the failures are limited to the requests with a property. Returns undefined if too many other requests fail.
 * The p-value is an upper bound on that of Fisher's exact test, with a Bonferroni correction.
 *
 * @param propertyCount how many properties the caller tests. The more properties are tested, the more likely one fits by chance.
 * @example All 3 writes among 10 requests fail, and nothing else does. Only 1 of the 120 ways to place 3 failures fits so well. So p is
 * 1/120 if one property is tested, and 2/120 if two are.
 */
export function scoreFailureSplit(
  samples: readonly Sample[],
  hasProperty: (sample: Sample, index: number) => boolean,
  propertyCount: number,
): Split | undefined {
  const withProperty = samples.filter(hasProperty);
  const countWithout = samples.length - withProperty.length;
  const failures = failuresIn(samples).length;
  const explained = failuresIn(withProperty).length;
  const unexplained = failures - explained;
  // A property explains nothing if no failure has it, or if every request has it.
  if (explained === 0 || countWithout === 0) return undefined;
  const maxUnexplained = Math.min(MAX_UNEXPLAINED_SHARE * failures, MAX_FAILURE_RATE_WITHOUT_PROPERTY * countWithout);
  if (unexplained > maxUnexplained) return undefined;

  // These are the ways to place the failures as they were seen: `explained` among the requests with the property, and the rest outside.
  const logWaysAsSeen = logChoose(withProperty.length, explained) + logChoose(countWithout, unexplained);
  // Any smaller number of unexplained failures, down to 0, fits even better. Each of those is counted as if it had as many ways.
  const outcomesAtLeastAsGood = 1 + unexplained;
  const logWaysAtLeastAsGood = logWaysAsSeen + Math.log(propertyCount * outcomesAtLeastAsGood);
  const logAllWays = logChoose(samples.length, failures);
  return { failureRate: explained / withProperty.length, logPValue: logWaysAtLeastAsGood - logAllWays };
}

/** The Bonferroni correction treats the search for a threshold as a test of this many properties. */
const ASSUMED_THRESHOLD_COUNT = 10;

/** A split by the property "its value is at least `limit`". */
interface Threshold extends Split {
  readonly limit: number;
}

/**
 * Finds the value from which requests fail, such as a size or a concurrency.
 *
 * @param values one value for each request
 * @example The requests have the sizes 1 to 10, and those with 8, 9 and 10 fail. The limit is 8, and the failure rate is 1.
 */
export function findFailureThreshold(samples: readonly Sample[], values: readonly number[]): Threshold | undefined {
  const valuesOfFailures = values.filter((_, index) => samples[index]?.failed);
  const lowestFirst = valuesOfFailures.toSorted((a, b) => a - b);
  // A tenth of the failures may lie below the threshold. So with 20 failures, it is one of their 3 lowest values.
  const candidateCount = Math.floor(1 + MAX_UNEXPLAINED_SHARE * lowestFirst.length);
  const thresholds: Threshold[] = [];
  for (const limit of new Set(lowestFirst.slice(0, candidateCount))) {
    const reachesLimit = (_: Sample, index: number): boolean => (values[index] ?? 0) >= limit;
    const split = scoreFailureSplit(samples, reachesLimit, ASSUMED_THRESHOLD_COUNT);
    if (split !== undefined) thresholds.push({ ...split, limit });
  }
  return minBy(thresholds, ({ logPValue }) => logPValue);
}
