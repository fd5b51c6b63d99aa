import { minBy } from 'es-toolkit';
import { failuresIn, type Sample } from './sample.js';
import { logChoose } from './statistics.js';

/** At most this share of the failures may lack the property. Exceptions are allowed because a run does not record every request. */
const MAX_UNEXPLAINED_SHARE = 0.1;
/** At most this share of the requests without the property may fail. */
const MAX_FAILURE_RATE_WITHOUT_PROPERTY = 0.25;

/** Describes how well a property separates the failed requests from the successful ones. */
export interface Split {
  /** The failure rate of the requests that have the property. */
  readonly failureRate: number;
  /** The logarithm of the probability that the property would separate random failures equally well. */
  readonly logPValue: number;
}

/**
 * Measures how well a property of requests (`isAtRisk`) separates failures from successes. Returns undefined if too many requests without
 * the property fail.
 * @param propertyCount how many properties the caller tests. The more properties are tested, the more likely one fits by chance.
 */
export function scoreFailureSplit(
  samples: readonly Sample[],
  isAtRisk: (sample: Sample, index: number) => boolean,
  propertyCount: number,
): Split | undefined {
  const atRisk = samples.filter(isAtRisk);
  const notAtRiskCount = samples.length - atRisk.length;
  const failures = failuresIn(samples).length;
  const explained = failuresIn(atRisk).length;
  const unexplained = failures - explained;
  const maxUnexplained = Math.min(MAX_UNEXPLAINED_SHARE * failures, MAX_FAILURE_RATE_WITHOUT_PROPERTY * notAtRiskCount);
  if (explained === 0 || notAtRiskCount === 0 || unexplained > maxUnexplained) return undefined;
  // Counts the arrangements of failures that fit at least this well, for any of the tested properties.
  const logEquallyGoodSplits =
    logChoose(atRisk.length, explained) + logChoose(notAtRiskCount, unexplained) + Math.log(propertyCount * (1 + unexplained));
  return { failureRate: explained / atRisk.length, logPValue: logEquallyGoodSplits - logChoose(samples.length, failures) };
}

/** The correction for multiple comparisons assumes that this many thresholds were tested. */
const CANDIDATE_THRESHOLDS = 10;

/**
 * Finds the threshold (`limit`) from which requests fail, such as a size or a concurrency.
 * @param values one value for each request
 */
export function findFailureThreshold(
  samples: readonly Sample[],
  values: readonly number[],
): (Split & { readonly limit: number }) | undefined {
  const valuesOfFailures = values.filter((_, index) => samples[index]?.failed).toSorted((a, b) => a - b);
  // A few failures may stay unexplained, so each of the lowest failing values could be the threshold.
  const candidateLimits = new Set(valuesOfFailures.slice(0, 1 + MAX_UNEXPLAINED_SHARE * valuesOfFailures.length));
  const splits: (Split & { readonly limit: number })[] = [];
  for (const limit of candidateLimits) {
    const split = scoreFailureSplit(samples, (_, index) => (values[index] ?? 0) >= limit, CANDIDATE_THRESHOLDS);
    if (split !== undefined) splits.push({ ...split, limit });
  }
  return minBy(splits, ({ logPValue }) => logPValue);
}

/** A property alone explains the failures if at least this share of the requests with it fail. */
export const NEARLY_ALL = 0.9;
