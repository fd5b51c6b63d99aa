import { minBy, windowed } from 'es-toolkit';
import { failuresIn, type PatternDetector, type Sample } from './sample.js';
import { logChoose } from './statistics.js';

// The examples show requests in the order of sending, with `x` for a failure and `.` for a success.

/** A streak is a sequence of failed requests without a success between them. `..xx.x` has 2 streaks. */
export const countFailureStreaks = (samples: readonly Sample[]): number =>
  samples.filter(({ failed }, index) => failed && samples[index - 1]?.failed !== true).length;

/**
 * Counts how often a component went down. That may be less often than it has streaks, because requests that are in flight during a crash
 * succeed or fail in any order. So a success ends an outage only if that request was sent after the first failure had ended.
 */
export function countOutages(samples: readonly Sample[]): number {
  let outageCount = 0;
  // This is the end of the earliest failure of the current outage. It is undefined while the component is up.
  let downSinceMs: number | undefined;
  for (const { failed, fromMs, toMs } of samples) {
    if (failed) {
      if (downSinceMs === undefined) outageCount += 1;
      downSinceMs = Math.min(downSinceMs ?? toMs, toMs);
    } else if (downSinceMs !== undefined && fromMs >= downSinceMs) {
      downSinceMs = undefined;
    }
  }
  return outageCount;
}

/** The successes leave this many gaps in which a streak can lie: one before each, and one after the last. */
const countGaps = (samples: readonly Sample[]): number => samples.length - failuresIn(samples).length + 1;

/**
 * This is a one-sided runs test. It returns the logarithm of the probability that random failures would form this few streaks or fewer.
 * @example For `..xxx.....`, one streak fits into any of 8 gaps, and there are 120 ways to place 3 failures among 10 requests: p = 8/120.
 */
function logPValueOfStreaks(samples: readonly Sample[]): number {
  const failures = failuresIn(samples).length;
  const streaks = countFailureStreaks(samples);
  // An order with s streaks is made by cutting the row of failures in s - 1 places, and choosing a gap for each of the s pieces.
  const logWaysToCut = logChoose(failures - 1, streaks - 1);
  const logWaysToPlace = logChoose(countGaps(samples), streaks);
  // Each smaller number of streaks is counted as if it had as many orders. That multiplies by s, and errs on the safe side.
  const logWaysWithAsFewStreaks = logWaysToCut + logWaysToPlace + Math.log(streaks);
  return logWaysWithAsFewStreaks - logChoose(samples.length, failures);
}

/** If a component is down, several requests in a row fail. */
const MIN_STREAK_LENGTH = 2;
/** Outages must form at most this share of the streaks that random failures would. */
const MAX_SHARE_OF_RANDOM_STREAKS = 0.5;

/**
 * Detects periods in which every request fails. A component that drops requests at random would produce many short streaks instead.
 * @example `.....xxxxx.....` fits, and `..x..x.x...x..x` does not.
 */
export const detectOutages: PatternDetector = (samples) => {
  const failures = failuresIn(samples).length;
  const streaks = countFailureStreaks(samples);
  const averageStreakLength = failures / streaks;
  if (averageStreakLength < MIN_STREAK_LENGTH) return undefined;
  // A random failure begins a streak if it comes first or follows a success, which has the probability gaps / requests.
  const streaksIfRandom = (failures * countGaps(samples)) / samples.length;
  if (streaks > MAX_SHARE_OF_RANDOM_STREAKS * streaksIfRandom) return undefined;
  const outageCount = countOutages(samples);
  const countText = outageCount === 1 ? 'one outage' : `${outageCount} outages`;
  const detail = streaks === 1 ? 'all in a row' : `in ${countText}`;
  return { pattern: 'outages', detail, logPValue: logPValueOfStreaks(samples) };
};

/** If no request follows them, this many failures may be a moment's trouble at the very end of the run. */
const MAX_STRAY_FAILURES = 2;

/**
 * Detects a component that failed at some moment and never recovered: after the first failure had ended, every new request failed too.
 * @example Of requests that are sent one after the other, `...xxx` fits. `..x.xx` recovered once, and `.....x` is too little evidence.
 */
export const detectPermanentStop: PatternDetector = (samples) => {
  const failures = failuresIn(samples);
  const firstFailure = minBy(failures, ({ toMs }) => toMs);
  if (firstFailure === undefined) return undefined;
  const laterSamples = samples.filter((sample) => sample !== firstFailure && sample.fromMs >= firstFailure.toMs);
  const hasTooLittleEvidence = laterSamples.length === 0 && failures.length <= MAX_STRAY_FAILURES;
  const hasRecovered = laterSamples.some(({ failed }) => !failed);
  if (hasTooLittleEvidence || hasRecovered) return undefined;
  // A success that was sent together with the first failures is no recovery. But if it is the next-to-last request, as in `.xx.x`,
  // at most one failure follows it, which does not show a lasting stop.
  const hasSuccessJustBeforeEnd = samples.at(-2)?.failed === false && failures.length > 1;
  if (hasSuccessJustBeforeEnd) return undefined;
  const lastSuccessEndMs = samples.findLast(({ failed }) => !failed)?.toMs ?? 0;
  const detail = `including every one sent after the first ${(lastSuccessEndMs / 1000).toFixed(1)} s of the run`;
  // A random streak could lie in any gap. This streak lies in the last, so the p-value is divided by the number of gaps.
  return { pattern: 'stopped', detail, logPValue: logPValueOfStreaks(samples) - Math.log(countGaps(samples)) };
};

/** Requests that are in flight when a process exits fail within this time of each other. */
const SAME_MOMENT_MS = 500;

/**
 * Decides whether components began to fail one after the other. A shared dependency would have stopped them all at once.
 * @example Beginnings at 1,000, 3,000 and 5,000 ms are staggered. Those at 1,000, 1,020 and 5,000 ms are not.
 */
export function areStaggered(beginsMs: readonly number[]): boolean {
  if (beginsMs.length < 2) return false;
  const sorted = beginsMs.toSorted((a, b) => a - b);
  const intervalsMs = windowed(sorted, 2).map(([earlier = 0, later = 0]) => later - earlier);
  return intervalsMs.every((ms) => ms >= SAME_MOMENT_MS);
}
