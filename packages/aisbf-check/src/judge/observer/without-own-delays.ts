import type { Responses } from '../../checks/core/judging.js';
import type { Observation } from '../../model/observation.js';
import type { ObserverHealth } from '../../model/observer-health.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { TestResult } from '../../model/test-result.js';
import { isSlow } from '../../patterns/slow-thresholds.js';
import { count, hasCode } from '../result-queries.js';
import type { JudgedCase } from '../run-view.js';
import { involvesAnyComponent, outlierComponents } from './outlier-components.js';
import { isTimingFailure, observationsOf } from './timing-failures.js';

/** A pause just before a request still delays it. */
const MARGIN_MS = 1000;
/** Other processes on this machine wait too, so a pause may delay a response by up to this multiple of its length. */
const MAX_DELAY_FACTOR = 5;

/** True if the periods in which this process got no CPU time are long enough to explain the duration of the request. */
const pausesExplain = (starved: ObserverHealth['starved'], { atMs, durationMs }: Observation): boolean => {
  const [since, until] = [atMs - MARGIN_MS, atMs + durationMs + MARGIN_MS];
  const pausedMs = starved.reduce((sum, [from, to]) => sum + Math.max(0, Math.min(to, until) - Math.max(from, since)), 0);
  return pausedMs > 0 && MARGIN_MS + MAX_DELAY_FACTOR * pausedMs >= durationMs;
};

function wasStarved(testCase: JudgedCase, seen: Responses, { starved }: ObserverHealth): boolean {
  const observations = observationsOf(testCase, seen);
  if (observations.length === 0) return starved.length > 0;
  const lost = observations.filter(({ outcome }) => outcome.kind === 'unanswered');
  // A result that is based on several requests stays valid if any of them was not delayed by this machine.
  return (lost.length > 0 ? lost : observations).every((observation) => pausesExplain(starved, observation));
}

/** A pause too short to be recorded can make a single stream look buffered. */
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
  // Even on a busy machine, some requests are fast. If no database lookup was, the database is the cause.
  if (hasCode(testCase, 'slow') && isSlow(count(testCase, 'lookUpMs'), 'mysqlLogin')) return false;
  const ms = Math.min(count(testCase, 'ms'), count(testCase, 'againMs') || Number.POSITIVE_INFINITY) * (1 - waitingShare);
  return hasCode(testCase, 'slow') ? !isSlow(ms, 'mysqlLogin') : hasCode(testCase, 'too-slow') && ms <= count(testCase, 'max');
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
  if (late.filter((testCase) => wasStarved(testCase, seen, observer)).length * 2 < Math.max(late.length, 1)) return cases;
  // Only test cases of the same checks are compared, because a chat is more easily late than a listing.
  const checks = new Set(late.map(({ cell }) => cell.check));
  const inTime = cases.filter(({ cell, verdict }) => verdict.status === 'pass' && checks.has(cell.check));
  const outliers = outlierComponents(late, inTime, seen);
  // All remaining failures are withdrawn together, because rules that see only some failures of a cause would misdiagnose it.
  const doubtful = new Set(late.filter((testCase) => !involvesAnyComponent(testCase, outliers, seen)));
  return cases.map((testCase) => (doubtful.has(testCase) ? withdrawFailure(testCase, observer) : testCase));
}
