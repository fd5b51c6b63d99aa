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

/** The errors of Envoy, HAProxy and Traefik when they consider no node healthy. */
export const NO_UPSTREAM = /no healthy upstream|No server is available|no available server/i;

/** These errors reveal the pattern directly, so no statistics are needed. */
const STATED_PATTERNS: readonly { readonly error: RegExp; readonly detected: DetectedPattern }[] = [
  { error: /^HTTP 429/, detected: { pattern: 'by-rate', detail: 'rejected with HTTP 429' } },
  { error: /^HTTP 413/, detected: { pattern: 'by-size', detail: 'rejected as too large' } },
];

/** These errors mean that the component was down. Only the `TIME_PATTERNS` can explain that. A match with size or load is a coincidence. */
const DOWN_ERRORS = [NO_UPSTREAM, /no response \(refused\)|ECONNREFUSED|LOADING|shutdown in progress/];
const TIME_PATTERNS: readonly PatternName[] = ['stopped', 'outages', 'every-nth'];

/** A run sends its kinds of request in a fixed order. These patterns would only mirror that order, unless an equal request passed. */
const ORDER_PATTERNS: readonly PatternName[] = ['stopped', 'outages', 'after-idling'];

function formOf({ exchange, kinds }: Sample): string {
  const chat = exchange?.request.chat;
  return `${kinds.join()} ${chat?.kind} ${chat?.stream}`;
}

/**
 * Finds the pattern in a component's failed requests. If the errors do not reveal it, the statistically most convincing pattern wins.
 * Returns undefined if no request failed.
 * @param samples the requests in the order in which they were sent
 */
export function failurePatternOf(samples: readonly Sample[]): DetectedPattern | undefined {
  const failures = failuresIn(samples);
  if (failures.length === 0) return undefined;
  if (failures.length === samples.length) return { pattern: 'always', detail: 'without exception' };
  const mostErrorsMatch = (error: RegExp): boolean =>
    failures.filter(({ errorText = '' }) => error.test(errorText)).length > failures.length / 2;
  const stated = STATED_PATTERNS.find(({ error }) => mostErrorsMatch(error));
  if (stated !== undefined) return stated.detected;

  const isDown = DOWN_ERRORS.some(mostErrorsMatch);
  const failedForms = new Set(failures.map(formOf));
  const mayHaveChanged = isDown || samples.some((sample) => !sample.failed && failedForms.has(formOf(sample)));
  const matches = DETECTORS.flatMap((detect) => detect(samples) ?? []).filter(
    ({ pattern }) => mayHaveChanged || !ORDER_PATTERNS.includes(pattern),
  );
  const significant = matches.filter(({ logPValue }) => logPValue <= Math.log(SIGNIFICANCE_LEVEL));
  const plausible = isDown ? significant.filter(({ pattern }) => TIME_PATTERNS.includes(pattern)) : significant;
  const best = minBy(plausible, ({ logPValue }) => logPValue);
  if (best !== undefined) return best;
  if (!mayHaveChanged) return { pattern: 'some', detail: 'and no request of the same kind passed' };

  // A component that never recovered has stopped, however few requests failed. Otherwise it fails intermittently (`some`).
  return detectPermanentStop(samples) ?? { pattern: 'some', detail: 'with no pattern in time, size, load or kind of request' };
}
