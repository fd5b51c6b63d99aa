import { type FailurePattern, failuresIn, type Sample } from './sample.js';
import { findFailureThreshold } from './split.js';

/** Fewer failures are not enough to show this pattern. */
export const MIN_FAILURES_AFTER_IDLING = 3;
/** No server closes an idle connection sooner than this. */
const MIN_IDLE_MS = 100;
/** At least this share of the requests after such an idle time must fail. */
const MIN_FAILURE_SHARE = 0.5;
/** The distances to try between two requests on the same connection, besides the number of upstreams. */
const COMMON_LAGS = [1, 2, 3];

/** Returns the idle time before each request: the time since the end of the request `lag` positions earlier. */
export const idleTimes = (samples: readonly Sample[], lag = 1): readonly number[] =>
  samples.map(({ fromMs }, index) => Math.max(0, fromMs - (samples[index - lag]?.toMs ?? fromMs)));

/**
 * Detects requests that fail after an idle time, which points to closed keep-alive connections. A balancer rotates over one connection per
 * upstream, so a connection's previous request may lie several positions back.
 */
export const detectFailuresAfterIdling: FailurePattern = (samples) => {
  if (failuresIn(samples).length < MIN_FAILURES_AFTER_IDLING) return undefined;
  const upstreamCount = new Set(samples.map(({ upstream }) => upstream)).size;
  // Each lag gives an idle time (`limit`) from which requests fail. The one that is least likely to be chance (`logChance`) wins.
  const [best] = [...COMMON_LAGS, upstreamCount]
    .flatMap((lag) => findFailureThreshold(samples, idleTimes(samples, lag)) ?? [])
    .filter(({ limit, share }) => limit >= MIN_IDLE_MS && share >= MIN_FAILURE_SHARE)
    .toSorted((a, b) => a.logChance - b.logChance);
  return best && { ...best, pattern: 'after-idling', detail: `after an idle time of at least ${Math.round(best.limit)} ms` };
};
