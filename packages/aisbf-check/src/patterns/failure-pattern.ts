import { minBy } from 'es-toolkit';
import type { PatternName } from '../model/pattern-name.js';
import { afterIdling } from './after-idling.js';
import { byKind } from './by-kind.js';
import { byLoad } from './by-load.js';
import { byRate } from './by-rate.js';
import { bySize } from './by-size.js';
import { byWorker } from './by-worker.js';
import { SIGNIFICANCE_LEVEL } from './chance.js';
import { everyNth } from './every-nth.js';
import { outages, stopped } from './outages.js';
import { type DetectedPattern, type FailurePattern, failuresIn, type Sample } from './sample.js';

/** These detectors apply to every component and link. The first wins a tie, so those for a continuous outage come first. */
const PATTERNS: readonly FailurePattern[] = [stopped, outages, bySize, byKind, afterIdling, byLoad, byRate, byWorker, everyNth];

/** The errors of Envoy, HAProxy and Traefik when they consider no node healthy. */
export const NO_UPSTREAM = /no healthy upstream|No server is available|no available server/i;

/** Responses that state the pattern themselves. */
const STATED_PATTERNS: readonly (readonly [RegExp, DetectedPattern])[] = [
  [/^HTTP 429/, { pattern: 'by-rate', detail: 'rejected by a rate limit' }],
  [/^HTTP 413/, { pattern: 'by-size', detail: 'rejected as too large' }],
];

/** These errors mean that the component was down. Only a pattern in time can explain them, and any other correlation is a coincidence. */
const DOWN_ERRORS = [NO_UPSTREAM, /no response \(refused\)|ECONNREFUSED|LOADING|shutdown in progress/];
const TIME_PATTERNS: readonly PatternName[] = ['stopped', 'outages', 'every-nth'];

/**
 * Finds the pattern in a component's failed requests: the one that the errors state, or else the one that is least likely to be chance.
 * Returns undefined if no request failed.
 * @param samples the requests in the order in which they were sent
 */
export function failurePatternOf(samples: readonly Sample[]): DetectedPattern | undefined {
  const failures = failuresIn(samples);
  if (failures.length === 0) return undefined;
  if (failures.length === samples.length) return { pattern: 'always', detail: 'without exception' };
  const mostErrorsMatch = (errorText: RegExp): boolean =>
    2 * failures.filter(({ said = '' }) => errorText.test(said)).length > failures.length;
  const stated = STATED_PATTERNS.find(([errorText]) => mostErrorsMatch(errorText));
  if (stated !== undefined) return stated[1];
  const isDown = DOWN_ERRORS.some(mostErrorsMatch);
  const fits = PATTERNS.flatMap((detect) => detect(samples) ?? []).filter(
    ({ pattern, logChance }) => logChance <= Math.log(SIGNIFICANCE_LEVEL) && (!isDown || TIME_PATTERNS.includes(pattern)),
  );
  // `some` means intermittent, which needs a success after a failure. Without one the pattern is `stopped`, however few failures there are.
  return (
    minBy(fits, ({ logChance }) => logChance) ??
    stopped(samples) ?? { pattern: 'some', detail: 'with no pattern in time, size, load or kind of request' }
  );
}
