import { minBy } from 'es-toolkit';
import { failuresIn, type PatternDetector, type Sample } from './sample.js';
import { findFailureThreshold } from './split.js';

/** Fewer failures are not enough to show this pattern. */
export const MIN_FAILURES_AFTER_IDLING = 3;
/** No server closes an idle connection sooner than this. */
const MIN_IDLE_MS = 100;
/** At least this share of the requests that follow a long idle time must fail. */
const MIN_FAILURE_SHARE = 0.5;
/** With 2 connections that are used in turn, a request follows the one 2 positions earlier: a lag of 2. The real lag is unknown. */
const COMMON_LAGS = [1, 2, 3];

/** Returns the idle time before each request: the time since the end of the request `lag` positions earlier, or 0 if there is none. */
export function idleTimes(samples: readonly Sample[], lag = 1): readonly number[] {
  return samples.map(({ fromMs }, index) => {
    const previous = samples[index - lag];
    return previous === undefined ? 0 : Math.max(0, fromMs - previous.toMs);
  });
}

/**
 * Detects requests that fail after an idle time, which points to a keep-alive connection that one side has closed.
 *
 * @example Requests that follow each other within 30 ms succeed, and all 4 that follow a pause of 2 s fail.
 */
export const detectFailuresAfterIdling: PatternDetector = (samples) => {
  if (failuresIn(samples).length < MIN_FAILURES_AFTER_IDLING) return undefined;
  // A balancer uses its nodes (`upstream`) in turn, with one connection each. So the number of nodes is tried as a lag too.
  const upstreamCount = new Set(samples.map(({ upstream }) => upstream)).size;
  const lags = [...COMMON_LAGS, upstreamCount];
  // Each threshold gives the idle time from which requests fail (`limit`), and the failure rate from there on.
  const thresholds = lags.flatMap((lag) => findFailureThreshold(samples, idleTimes(samples, lag)) ?? []);
  const plausible = thresholds.filter(({ limit, failureRate }) => limit >= MIN_IDLE_MS && failureRate >= MIN_FAILURE_SHARE);
  const best = minBy(plausible, ({ logPValue }) => logPValue);
  if (best === undefined) return undefined;
  return { ...best, pattern: 'after-idling', detail: `after an idle time of at least ${Math.round(best.limit)} ms` };
};
