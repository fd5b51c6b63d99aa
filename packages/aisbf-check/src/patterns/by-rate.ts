import { countFailureStreaks } from './outages.js';
import { failuresIn, type PatternDetector, type Sample } from './sample.js';
import { findFailureThreshold } from './split.js';
import { logChoose } from './statistics.js';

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
    // The bucket follows the real outcome, and not the prediction. A rejection proves that less than 1 token is left.
    if (failed) tokens %= 1;
    // A success takes a token. If the bucket was empty, the prediction was wrong, and the debt is limited to 1 token.
    else tokens = Math.max(-1, tokens - 1);
  }
  return misses;
}

/** The logarithm of probability 1. As a `logPValue`, it means that there is no evidence for the pattern. */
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

/** Tests whether a token bucket, as in nginx, Envoy and HAProxy, predicts which requests fail. */
export const detectFailuresByRate: PatternDetector = (samples) => {
  const failures = failuresIn(samples).length;
  const rarerOutcomeCount = Math.min(failures, samples.length - failures);
  const firstFailureIndex = samples.findIndex(({ failed }) => failed);
  if (rarerOutcomeCount < MIN_OF_EACH_OUTCOME) return undefined;
  const succeedsAtFirst = firstFailureIndex > 0;
  const recovers = samples.slice(firstFailureIndex).some(({ failed }) => !failed);
  if (!succeedsAtFirst || !recovers) return undefined;
  const burstSizes = BURST_SHARES.map((share) => Math.ceil(share * firstFailureIndex));
  const misses = Math.min(...burstSizes.flatMap((burst) => RATES.map((rate) => countMisses(samples, burst, rate))));
  // The probability is a ratio: the arrangements of failures that a bucket would predict equally well, over all arrangements.
  const logEquallyGoodFits = logChoose(samples.length, misses) + Math.log(RATES.length);
  const bucketFits = misses <= MAX_MISS_SHARE * rarerOutcomeCount;
  const bucketLogChance = bucketFits ? logEquallyGoodFits - logChoose(samples.length, failures) : NO_EVIDENCE;
  // The simulation fails if concurrent requests race for a token. So a second test asks whether failures follow many recent requests.
  const failsRepeatedly = countFailureStreaks(samples) >= MIN_OF_EACH_OUTCOME;
  const windowThreshold = failsRepeatedly ? findFailureThreshold(samples, recentRequestCounts(samples)) : undefined;
  const windowLogChance = windowThreshold?.logPValue ?? NO_EVIDENCE;
  const detail = `consistent with a rate limit that set in after ${firstFailureIndex} requests`;
  return { pattern: 'by-rate', detail, logPValue: Math.min(bucketLogChance, windowLogChance) };
};
