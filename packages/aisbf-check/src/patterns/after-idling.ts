import { failuresIn, type PatternDetector, type Sample } from './sample.js';
import { findFailureThreshold } from './split.js';

/** Fewer failures are not enough to show this pattern. */
export const MIN_FAILURES_AFTER_IDLING = 3;
/** No server closes an idle connection sooner than this. */
const MIN_IDLE_MS = 100;
/** At least this share of the requests that follow a long idle time must fail. */
const MIN_FAILURE_SHARE = 0.5;
/** A lag says how many positions back the previous request on the same connection is. It is unknown, so several lags are tried. */
const COMMON_LAGS = [1, 2, 3];

/** Returns the idle time before each request: the time since the end of the request `lag` positions earlier. */
export const idleTimes = (samples: readonly Sample[], lag = 1): readonly number[] =>
  samples.map(({ fromMs }, index) => Math.max(0, fromMs - (samples[index - lag]?.toMs ?? fromMs)));

/**
 * Detects requests that fail after an idle time, which points to closed keep-alive connections.
 * A balancer uses its upstream nodes in turn, with one connection each. So the number of upstreams is tried as a lag too.
 */
export const detectFailuresAfterIdling: PatternDetector = (samples) => {
  if (failuresIn(samples).length < MIN_FAILURES_AFTER_IDLING) return undefined;
  const upstreamCount = new Set(samples.map(({ upstream }) => upstream)).size;
  const lags = [...COMMON_LAGS, upstreamCount];
  const thresholds = lags.flatMap((lag) => findFailureThreshold(samples, idleTimes(samples, lag)) ?? []);
  const [best] = thresholds
    .filter(({ limit, failureRate }) => limit >= MIN_IDLE_MS && failureRate >= MIN_FAILURE_SHARE)
    .toSorted((a, b) => a.logPValue - b.logPValue);
  return best && { ...best, pattern: 'after-idling', detail: `after an idle time of at least ${Math.round(best.limit)} ms` };
};
