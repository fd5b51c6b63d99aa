import { minBy } from 'es-toolkit';
import type { PatternName } from '../model/pattern-name.js';
import { detectFailuresAfterIdling } from './after-idling.js';
import { detectFailuresByKind } from './by-kind.js';
import { detectFailuresByLoad } from './by-load.js';
import { detectFailuresByRate } from './by-rate.js';
import { detectFailuresBySize } from './by-size.js';
import { detectFailuresByWorker } from './by-worker.js';
import { detectEveryNthFailing } from './every-nth.js';
import { detectOutages, detectPermanentStop } from './outages.js';
import { type DetectedPattern, failuresIn, type PatternDetector, type Sample } from './sample.js';
import { SIGNIFICANCE_LEVEL } from './statistics.js';

/** The first wins a tie, so the detectors of a continuous outage come first. */
const DETECTORS: readonly PatternDetector[] = [
  detectPermanentStop,
  detectOutages,
  detectFailuresBySize,
  detectFailuresByKind,
  detectFailuresAfterIdling,
  detectFailuresByLoad,
  detectFailuresByRate,
  detectFailuresByWorker,
  detectEveryNthFailing,
];

/** These errors reveal the pattern directly, so no statistics are needed. */
const STATED_PATTERNS: readonly { readonly error: RegExp; readonly detected: DetectedPattern }[] = [
  { error: /^HTTP 429/, detected: { pattern: 'by-rate', detail: 'rejected with HTTP 429' } },
  { error: /^HTTP 413/, detected: { pattern: 'by-size', detail: 'rejected as too large' } },
];

/** Matches the errors of Envoy, HAProxy and Traefik when they consider no node healthy. */
export const NO_UPSTREAM = /no healthy upstream|No server is available|no available server/i;
/** Matches a refused connection, a Redis that is still starting, and a MySQL that is stopping. */
const NOT_RUNNING = /no response \(refused\)|ECONNREFUSED|LOADING|shutdown in progress/;

/**
 * A component that is down fails whatever it is sent, so a fit with size or load is a coincidence. `every-nth` remains possible, because a
 * balancer may send every n-th request to the node that is down.
 */
const PATTERNS_OF_DOWN_COMPONENT: readonly PatternName[] = ['stopped', 'outages', 'every-nth'];

/**
 * These patterns say that the component worked at some times and failed at others. The order of the requests can imitate that: if all
 * chats fail and a run sends its chats last, the component only seems to have stopped.
 */
const PATTERNS_OF_CHANGE_OVER_TIME: readonly PatternName[] = ['stopped', 'outages', 'after-idling'];

function mostErrorsMatch(failures: readonly Sample[], error: RegExp): boolean {
  const matching = failures.filter(({ errorText = '' }) => error.test(errorText));
  return matching.length > failures.length / 2;
}

/** Requests are alike if they have the same `kinds`, such as `POST requests`. Chats must also agree in their routing and in streaming. */
function keyOfAlikeRequests({ exchange, kinds }: Sample): string {
  const chat = exchange?.request.chat;
  return `${kinds.join()} ${chat?.kind} ${chat?.stream}`;
}

function alikeRequestsFailAndPass(samples: readonly Sample[]): boolean {
  const failedKeys = new Set(failuresIn(samples).map(keyOfAlikeRequests));
  return samples.some((sample) => !sample.failed && failedKeys.has(keyOfAlikeRequests(sample)));
}

/** Returns the significant pattern with the lowest p-value, which is the one that is least likely to be chance. */
function mostConvincingPattern(samples: readonly Sample[], isPossible: (pattern: PatternName) => boolean): DetectedPattern | undefined {
  const fits = DETECTORS.flatMap((detect) => detect(samples) ?? []);
  const candidates = fits.filter(({ pattern, logPValue }) => isPossible(pattern) && logPValue <= Math.log(SIGNIFICANCE_LEVEL));
  return minBy(candidates, ({ logPValue }) => logPValue);
}

/**
 * Decides which pattern describes the failed requests of one component. Returns undefined if no request failed.
 *
 * @param samples the requests in the order in which they were sent
 * @example Of 120 requests, all after the 71st fail: `stopped`. Every fourth fails: `every-nth`. Most errors are HTTP 429: `by-rate`.
 */
export function failurePatternOf(samples: readonly Sample[]): DetectedPattern | undefined {
  const failures = failuresIn(samples);
  if (failures.length === 0) return undefined;
  if (failures.length === samples.length) return { pattern: 'always', detail: 'without exception' };
  const stated = STATED_PATTERNS.find(({ error }) => mostErrorsMatch(failures, error));
  if (stated !== undefined) return stated.detected;

  const wasDown = mostErrorsMatch(failures, NO_UPSTREAM) || mostErrorsMatch(failures, NOT_RUNNING);
  const changedOverTime = wasDown || alikeRequestsFailAndPass(samples);
  const isPossible = (pattern: PatternName): boolean => {
    if (wasDown) return PATTERNS_OF_DOWN_COMPONENT.includes(pattern);
    return PATTERNS_OF_CHANGE_OVER_TIME.includes(pattern) ? changedOverTime : true;
  };
  const best = mostConvincingPattern(samples, isPossible);
  if (best !== undefined) return best;

  // No pattern is significant, which leaves the catch-all pattern `some`.
  if (!changedOverTime) return { pattern: 'some', detail: 'and no request of the same kind passed' };
  // The exception is a component that never recovered. It has stopped, even if too few requests failed for that to be significant.
  return detectPermanentStop(samples) ?? { pattern: 'some', detail: 'with no pattern in time, size, load or kind of request' };
}
