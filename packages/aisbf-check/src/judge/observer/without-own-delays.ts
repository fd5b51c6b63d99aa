import type { Responses } from '../../checks/core/judging.js';
import type { Observation } from '../../model/observation.js';
import type { ObserverHealth } from '../../model/observer-health.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { TestResult } from '../../model/test-result.js';
import { isSlow } from '../../patterns/slow-thresholds.js';
import { count, hasCode } from '../result-queries.js';
import type { JudgedCase } from '../run-view.js';
import { componentsThatStandOut, isOfAny } from './stands-out.js';
import { observationsOf, restsOnTime } from './time-verdicts.js';

/** A pause just before a request still delays it. */
const MARGIN_MS = 1000;
/** What else runs on this machine waits as well, so a pause delays a response by more than itself: by so many times at most. */
const MAX_DELAY = 5;

/** Whether the moments without a processor are long enough for how long it took: half a second does not delay a response by six. */
const explains = (starved: ObserverHealth['starved'], { atMs, durationMs }: Observation): boolean => {
  const [since, until] = [atMs - MARGIN_MS, atMs + durationMs + MARGIN_MS];
  const pausedMs = starved.reduce((sum, [from, to]) => sum + Math.max(0, Math.min(to, until) - Math.max(from, since)), 0);
  return pausedMs > 0 && MARGIN_MS + MAX_DELAY * pausedMs >= durationMs;
};

function wasStarved(testCase: JudgedCase, seen: Responses, { starved }: ObserverHealth): boolean {
  const observations = observationsOf(testCase, seen);
  if (observations.length === 0) return starved.length > 0;
  const lost = observations.filter(({ outcome }) => outcome.kind === 'unanswered');
  // A result that rests on several stands if we did not delay one of them.
  return (lost.length > 0 ? lost : observations).every((observation) => explains(starved, observation));
}

/** One stream may be put together by a pause too short to be noted. */
const MIN_STREAMS = 2;

/** Streams whose pieces came at once, several of them while this process had the processor: no pause of ours put them together. */
function isSurelyBuffered(testCase: JudgedCase, seen: Responses, { starved }: ObserverHealth): boolean {
  if (!hasCode(testCase, 'buffered')) return false;
  const undisturbed = observationsOf(testCase, seen).filter(({ atMs, durationMs }) =>
    starved.every(([from, to]) => to < atMs || from > atMs + durationMs),
  );
  return undisturbed.length >= MIN_STREAMS;
}

/**
 * Whether the load of this machine alone explains how long something took: a process that waits for the processor half of the time needs twice as long.
 */
function isOwnSlowness(testCase: JudgedCase, { waitingShare = 0 }: ObserverHealth): boolean {
  // Of many requests one is quick on a busy machine too. Where not one that needed the database was, all of them waited for it.
  if (hasCode(testCase, 'slow') && isSlow(count(testCase, 'lookUpMs'), 'mysqlLogin')) return false;
  const ms = Math.min(count(testCase, 'ms'), count(testCase, 'againMs') || Number.POSITIVE_INFINITY) * (1 - waitingShare);
  return hasCode(testCase, 'slow') ? !isSlow(ms, 'mysqlLogin') : hasCode(testCase, 'too-slow') && ms <= count(testCase, 'max');
}

/** How fast something is needs no result where only this machine was slow: everything else about it is judged by other test cases. */
const tooBusy = (testCase: JudgedCase, observer: ObserverHealth): JudgedCase => {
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
 * Takes back what was said of others only because this machine was too slow: late responses and dropped connections from times when this
 * process got no processor. What a busy machine cannot explain stays: a component that is late far more often than the others.
 */
export function withoutOwnDelays(all: readonly JudgedCase[], seen: Responses, observer: ObserverHealth | undefined): readonly JudgedCase[] {
  if (observer === undefined) return all;
  const cases = all.map((testCase) =>
    hasCode(testCase, 'slow') && isOwnSlowness(testCase, observer) ? tooBusy(testCase, observer) : testCase,
  );
  if (observer.starved.length === 0) return cases;
  const late = cases.filter((testCase) => restsOnTime(testCase) && !isSurelyBuffered(testCase, seen, observer));
  // Where pauses explain less than half, something is late by itself, and the others are late for it too.
  if (late.filter((testCase) => wasStarved(testCase, seen, observer)).length * 2 < Math.max(late.length, 1)) return cases;
  // Like with like: a chat is late more easily than a listing.
  const checks = new Set(late.map(({ cell }) => cell.check));
  const inTime = cases.filter(({ cell, verdict }) => verdict.status === 'pass' && checks.has(cell.check));
  const sure = componentsThatStandOut(late, inTime, seen);
  // All of them or none: rules that see a part of the failures of one cause take it for another.
  const doubtful = new Set(late.filter((testCase) => !isOfAny(testCase, sure, seen)));
  return cases.map((testCase) => (doubtful.has(testCase) ? tooBusy(testCase, observer) : testCase));
}
