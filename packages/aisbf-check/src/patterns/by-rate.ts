import { countFailureStreaks } from './outages.js';
import { failuresIn, type PatternDetector, type Sample } from './sample.js';
import { findFailureThreshold } from './split.js';
import { logChoose } from './statistics.js';

// nginx, Envoy and HAProxy limit rates with a token bucket or the like: each request takes a token, tokens come back at a fixed rate, and
// a request that finds none is rejected. The size of the bucket is the burst that it allows.

/** The pattern needs at least this many rejected requests, and as many accepted ones. */
const MIN_OF_EACH_OUTCOME = 4;
/** How many wrong predictions are tolerated, as a share of the rarer outcome. Clocks, queues and other clients blur a real limit. */
const MAX_MISS_SHARE = 0.35;
/** The rates to try, in requests per second: from 0.05 to 400, in steps of 5%. */
const RATES = Array.from({ length: 185 }, (_, step) => 0.05 * 1.05 ** step);
/** The burst sizes to try, as shares of the requests that were accepted before the first rejection. */
const BURST_SHARES = [1, 0.9, 0.8, 0.65, 0.5, 0.3];
/** A p-value is the probability that random failures would fit as well. This is the logarithm of 1, so the caller drops such a fit. */
const NO_EVIDENCE = 0;

/** Simulates a token bucket of this size and rate, and counts the requests whose outcome it predicts wrongly. */
function countMisses(samples: readonly Sample[], burst: number, perSecond: number): number {
  let tokens = burst;
  let previousMs = samples[0]?.fromMs ?? 0;
  let misses = 0;
  for (const { fromMs, failed } of samples) {
    const elapsedSeconds = (fromMs - previousMs) / 1000;
    tokens = Math.min(burst, tokens + elapsedSeconds * perSecond);
    previousMs = fromMs;
    const predictsRejection = tokens < 1;
    if (predictsRejection !== failed) misses += 1;
    // The bucket follows the real outcome, so that one miss does not cause many more. A rejection proves that no whole token was left.
    if (failed) tokens %= 1;
    // A request that was accepted a little early borrows its token: 0.9 becomes -0.1. The floor keeps such debts from piling up.
    else tokens = Math.max(-1, tokens - 1);
  }
  return misses;
}

function countRarerOutcome(samples: readonly Sample[]): number {
  const failures = failuresIn(samples).length;
  return Math.min(failures, samples.length - failures);
}

/**
 * Tries many buckets, and estimates the probability that the best one would predict random failures equally well. The estimate is
 * corrected for the number of rates that are tried, but not for the burst sizes.
 * @example 10 of 24 requests fail, and the best bucket has 1 miss: p = (24 choose 1) × 185 rates / (24 choose 10) = 0.002.
 */
function logPValueOfBestBucket(samples: readonly Sample[], acceptedAtFirst: number): number {
  let misses = Number.POSITIVE_INFINITY;
  for (const share of BURST_SHARES) {
    const burst = Math.ceil(share * acceptedAtFirst);
    for (const rate of RATES) misses = Math.min(misses, countMisses(samples, burst, rate));
  }
  if (misses > MAX_MISS_SHARE * countRarerOutcome(samples)) return NO_EVIDENCE;
  const logWaysToPlaceMisses = logChoose(samples.length, misses);
  const logWaysToPlaceFailures = logChoose(samples.length, failuresIn(samples).length);
  return logWaysToPlaceMisses + Math.log(RATES.length) - logWaysToPlaceFailures;
}

const WINDOW_MS = 2000;
/** One outage during a burst also follows many recent requests. So the failures must form this many streaks, with successes between. */
const MIN_STREAKS = 4;

/** Returns, for each request, how many requests were sent in the window before it. */
function recentRequestCounts(samples: readonly Sample[]): readonly number[] {
  let oldestInWindow = 0;
  return samples.map(({ fromMs }, index) => {
    const windowStartMs = fromMs - WINDOW_MS;
    while ((samples[oldestInWindow]?.fromMs ?? fromMs) < windowStartMs) oldestInWindow += 1;
    return index - oldestInWindow;
  });
}

/** Tests whether the requests that fail are those with many others in the 2 s before them. */
function logPValueOfBusyWindow(samples: readonly Sample[]): number {
  if (countFailureStreaks(samples) < MIN_STREAKS) return NO_EVIDENCE;
  return findFailureThreshold(samples, recentRequestCounts(samples))?.logPValue ?? NO_EVIDENCE;
}

/**
 * Detects a rate limit that does not say 429, from the times at which requests were accepted and rejected.
 * @example In a burst of 24 requests, the first 5 succeed. From then on, about 5 succeed in each second and the others fail.
 */
export const detectFailuresByRate: PatternDetector = (samples) => {
  if (countRarerOutcome(samples) < MIN_OF_EACH_OUTCOME) return undefined;
  // A rate limit accepts the first requests, and accepts more after a while. The index of the first failure is the count before it.
  const acceptedAtFirst = samples.findIndex(({ failed }) => failed);
  const recovers = samples.slice(acceptedAtFirst).some(({ failed }) => !failed);
  if (acceptedAtFirst === 0 || !recovers) return undefined;
  // The simulation misses a limit if concurrent requests race for a token, so the cruder test of the window gets a chance too.
  const logPValue = Math.min(logPValueOfBestBucket(samples, acceptedAtFirst), logPValueOfBusyWindow(samples));
  return { pattern: 'by-rate', detail: `consistent with a rate limit that set in after ${acceptedAtFirst} requests`, logPValue };
};
