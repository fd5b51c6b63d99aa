import { logChoose } from './chance.js';
import { countFailureStreaks } from './outages.js';
import { type FailurePattern, failuresIn, type Sample } from './sample.js';
import { findFailureThreshold } from './split.js';

/** The pattern needs at least this many rejected requests, and as many accepted ones. */
const MIN_OF_EACH_OUTCOME = 4;
/** How many wrong predictions are tolerated, as a share of the rarer outcome. Clocks, queues and other clients blur a real limit. */
const MAX_MISS_SHARE = 0.35;
/** The rates to try, in requests per second: from 0.05 to 400, in steps of 5%. */
const RATES = Array.from({ length: 185 }, (_, step) => 0.05 * 1.05 ** step);
/** The burst sizes to try, as shares of the requests that were accepted before the first rejection. */
const BURST_SHARES = [1, 0.9, 0.8, 0.65, 0.5, 0.3];

/** Simulates a token bucket of this size and rate, and counts the requests whose outcome it predicts wrongly. */
function countMisses(samples: readonly Sample[], burst: number, perSecond: number): number {
  let tokens = burst;
  let previousMs = samples[0]?.fromMs ?? 0;
  let misses = 0;
  for (const { fromMs, failed } of samples) {
    tokens = Math.min(burst, tokens + ((fromMs - previousMs) / 1000) * perSecond);
    previousMs = fromMs;
    const predictsRejection = tokens < 1;
    if (predictsRejection !== failed) misses += 1;
    // A rejection shows that no whole token is left, whoever took them. After a success, the bucket may owe at most one token.
    tokens = failed ? tokens % 1 : Math.max(-1, tokens - 1);
  }
  return misses;
}

/** The logarithm of probability 1. As a `logChance`, it means that there is no evidence for the pattern. */
const NO_EVIDENCE = 0;

const WINDOW_MS = 2000;

/** Returns, for each request, how many requests were sent in the window before it. */
function recentRequestCounts(samples: readonly Sample[]): readonly number[] {
  let oldest = 0;
  return samples.map(({ fromMs }, index) => {
    while ((samples[oldest]?.fromMs ?? fromMs) < fromMs - WINDOW_MS) oldest += 1;
    return index - oldest;
  });
}

/**
 * Detects a rate limit: a token bucket, as in nginx, Envoy and HAProxy, predicts which requests fail, and later requests succeed again.
 * `logChance` is the logarithm of the probability that random failures would fit as well.
 */
export const detectFailuresByRate: FailurePattern = (samples) => {
  const failures = failuresIn(samples).length;
  const rarerOutcomeCount = Math.min(failures, samples.length - failures);
  const firstFailure = samples.findIndex(({ failed }) => failed);
  if (rarerOutcomeCount < MIN_OF_EACH_OUTCOME) return undefined;
  const succeedsAtFirst = firstFailure > 0;
  const recovers = samples.slice(firstFailure).some(({ failed }) => !failed);
  if (!succeedsAtFirst || !recovers) return undefined;
  const burstSizes = BURST_SHARES.map((share) => Math.ceil(share * firstFailure));
  const misses = Math.min(...burstSizes.flatMap((burst) => RATES.map((rate) => countMisses(samples, burst, rate))));
  // The chance is the number of failure arrangements that some rate predicts this well, divided by the number of all arrangements.
  const logEquallyGoodFits = logChoose(samples.length, misses) + Math.log(RATES.length);
  const bucketFits = misses <= MAX_MISS_SHARE * rarerOutcomeCount;
  const bucketLogChance = bucketFits ? logEquallyGoodFits - logChoose(samples.length, failures) : NO_EVIDENCE;
  // Concurrent requests may race for the next token, which defeats the simulation. They still fail only after many recent requests.
  const failsRepeatedly = countFailureStreaks(samples) >= MIN_OF_EACH_OUTCOME;
  const windowThreshold = failsRepeatedly ? findFailureThreshold(samples, recentRequestCounts(samples)) : undefined;
  const windowLogChance = windowThreshold?.logChance ?? NO_EVIDENCE;
  const detail = `consistent with a rate limit that set in after ${firstFailure} requests`;
  return { pattern: 'by-rate', detail, logChance: Math.min(bucketLogChance, windowLogChance) };
};
