import { minBy } from 'es-toolkit';
import { logChoose } from './chance.js';
import { failuresIn, type Sample } from './sample.js';

/** The share of failures that may lack the property. A run does not record every request, so a few may seem to have no cause. */
const MAX_UNEXPLAINED_SHARE = 0.1;

export interface Split {
  /** The failure rate of the requests that have the property. */
  readonly share: number;
  /** The logarithm of the probability that random failures would be separated as well. */
  readonly logChance: number;
}

/**
 * Measures how well a property of requests (`isAtRisk`) separates failures from successes. Returns undefined if too many requests without
 * the property fail.
 * @param candidates the number of properties that are tested, to correct for multiple comparisons
 */
export function splitBy(
  samples: readonly Sample[],
  isAtRisk: (sample: Sample, index: number) => boolean,
  candidates: number,
): Split | undefined {
  const atRisk = samples.filter(isAtRisk);
  const notAtRisk = samples.length - atRisk.length;
  const failures = failuresIn(samples).length;
  const explained = failuresIn(atRisk).length;
  const unexplained = failures - explained;
  if (explained === 0 || notAtRisk === 0 || unexplained > Math.min(MAX_UNEXPLAINED_SHARE * failures, notAtRisk / 4)) return undefined;
  const logEquallyGoodSplits =
    logChoose(atRisk.length, explained) + logChoose(notAtRisk, unexplained) + Math.log(candidates * (1 + unexplained));
  return { share: explained / atRisk.length, logChance: logEquallyGoodSplits - logChoose(samples.length, failures) };
}

/** The assumed number of thresholds that random failures could have fitted. */
const CANDIDATE_THRESHOLDS = 10;

/**
 * Finds the threshold from which requests fail, such as a size or a concurrency.
 * @param values one value for each request
 */
export function findFailureThreshold(
  samples: readonly Sample[],
  values: readonly number[],
): (Split & { readonly limit: number }) | undefined {
  const failing = values.filter((_, index) => samples[index]?.failed).toSorted((a, b) => a - b);
  const splits = [...new Set(failing.slice(0, 1 + MAX_UNEXPLAINED_SHARE * failing.length))].flatMap((limit) => {
    const split = splitBy(samples, (_, index) => (values[index] ?? 0) >= limit, CANDIDATE_THRESHOLDS);
    return split === undefined ? [] : { ...split, limit };
  });
  return minBy(splits, ({ logChance }) => logChance);
}

/** A property alone explains the failures if at least this share of the requests with it fail. */
export const NEARLY_ALL = 0.9;
