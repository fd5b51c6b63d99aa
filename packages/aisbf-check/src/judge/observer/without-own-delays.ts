import type { Responses } from '../../checks/core/judging.js';
import type { Observation } from '../../model/observation.js';
import type { ObserverHealth } from '../../model/observer-health.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { TestResult } from '../../model/test-result.js';
import { isSlow } from '../../patterns/slow-thresholds.js';
import { dataNumber, hasCode } from '../result-queries.js';
import type { JudgedCase } from '../run-view.js';
import { involvesAnyComponent, outlierComponents } from './outlier-components.js';
import { isTimingFailure, observationsOf } from './timing-failures.js';

// The observer is the machine that runs this tool. `observer.starved` lists the pauses in which this process got no CPU time. This file
// withdraws the failures that such pauses may have caused. `seen` holds the recorded requests, and `verdict` is the result of a test case.

/** A pause that is this close to a request still counts as delaying it. */
const MARGIN_MS = 1000;
/** Other processes on this machine wait too, so a pause may delay a response by up to this multiple of its length. */
const MAX_DELAY_FACTOR = 5;

/** True if the periods in which this process got no CPU time are long enough to explain the duration of the request. */
const pausesExplain = (starved: ObserverHealth['starved'], { atMs, durationMs }: Observation): boolean => {
  const since = atMs - MARGIN_MS;
  const until = atMs + durationMs + MARGIN_MS;
  const pausedMs = starved.reduce((sum, [from, to]) => sum + Math.max(0, Math.min(to, until) - Math.max(from, since)), 0);
  return pausedMs > 0 && MARGIN_MS + MAX_DELAY_FACTOR * pausedMs >= durationMs;
};

/** True if pauses explain the test case's unanswered requests, or all its requests if every one was answered. */
function wasStarved(testCase: JudgedCase, seen: Responses, { starved }: ObserverHealth): boolean {
  const observations = observationsOf(testCase, seen);
  if (observations.length === 0) return starved.length > 0;
  const lost = observations.filter(({ outcome }) => outcome.kind === 'unanswered');
  // A result that is based on several requests stays valid if any of them was not delayed by this machine.
  return (lost.length > 0 ? lost : observations).every((observation) => pausesExplain(starved, observation));
}

/** This many streams must look buffered, because a pause too short to be recorded can make a single one look so. */
const MIN_STREAMS = 2;

/** True if several streams arrived in one piece while this process was not paused. */
function isSurelyBuffered(testCase: JudgedCase, seen: Responses, { starved }: ObserverHealth): boolean {
  if (!hasCode(testCase, 'buffered')) return false;
  const undisturbed = observationsOf(testCase, seen).filter(({ atMs, durationMs }) =>
    starved.every(([from, to]) => to < atMs || from > atMs + durationMs),
  );
  return undisturbed.length >= MIN_STREAMS;
}

/** True if the load of this machine alone explains the duration. A process that waits for the CPU half of the time takes twice as long. */
function isOwnSlowness(testCase: JudgedCase, { waitingShare = 0 }: ObserverHealth): boolean {
  // The code `slow` reports a slow MySQL login, and `too-slow` a response that exceeded its latency limit (`max`).
  const isSlowLogin = hasCode(testCase, 'slow');
  // Even on a busy machine, some requests are fast. If no database lookup was fast, the database is the cause.
  if (isSlowLogin && isSlow(dataNumber(testCase, 'lookUpMs'), 'mysqlLogin')) return false;
  // `againMs` is the duration of a second attempt. It is 0 if there was none.
  const fastestMs = Math.min(dataNumber(testCase, 'ms'), dataNumber(testCase, 'againMs') || Number.POSITIVE_INFINITY);
  const correctedMs = fastestMs * (1 - waitingShare);
  if (isSlowLogin) return !isSlow(correctedMs, 'mysqlLogin');
  return hasCode(testCase, 'too-slow') && correctedMs <= dataNumber(testCase, 'max');
}

/** Withdraws a failure. A pure speed measurement becomes not applicable, because other test cases judge the rest of the response. */
const withdrawFailure = (testCase: JudgedCase, observer: ObserverHealth): JudgedCase => {
  const { reason, evidence, factors } = testCase.verdict;
  const verdict: TestResult = {
    status: hasCode(testCase, 'slow') || isOwnSlowness(testCase, observer) ? 'not-applicable' : 'unknown',
    code: 'observer-failed',
    reason: `this machine was too busy for a reliable result: ${reason}`,
    evidence,
    data: { because: 'busy' },
    ...omitUndefined({ factors }),
  };
  return { ...testCase, verdict };
};

/**
 * Withdraws the failures that the machine running the tool (the observer) may have caused: late responses and dropped connections while
 * this process got no CPU time. Failures of a component that is late far more often than the others are kept.
 */
export function withoutOwnDelays(all: readonly JudgedCase[], seen: Responses, observer: ObserverHealth | undefined): readonly JudgedCase[] {
  if (observer === undefined) return all;
  const cases = all.map((testCase) =>
    hasCode(testCase, 'slow') && isOwnSlowness(testCase, observer) ? withdrawFailure(testCase, observer) : testCase,
  );
  if (observer.starved.length === 0) return cases;
  const late = cases.filter((testCase) => isTimingFailure(testCase) && !isSurelyBuffered(testCase, seen, observer));
  // If pauses explain less than half of the late test cases, something in the cluster is slow, and it may have delayed the others too.
  const starvedCount = late.filter((testCase) => wasStarved(testCase, seen, observer)).length;
  if (starvedCount === 0 || starvedCount < late.length / 2) return cases;
  // Only test cases of the same checks are compared, because a chat is more easily late than a listing.
  const checks = new Set(late.map(({ cell }) => cell.check));
  const inTime = cases.filter(({ cell, verdict }) => verdict.status === 'pass' && checks.has(cell.check));
  const outliers = outlierComponents(late, inTime, seen);
  // All remaining failures are withdrawn together, because rules that see only some failures of a cause would misdiagnose it.
  const doubtful = new Set(late.filter((testCase) => !involvesAnyComponent(testCase, outliers, seen)));
  return cases.map((testCase) => (doubtful.has(testCase) ? withdrawFailure(testCase, observer) : testCase));
}
