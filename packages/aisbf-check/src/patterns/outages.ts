import { failuresIn, type PatternDetector, type Sample } from './sample.js';
import { logChoose } from './statistics.js';

/** A streak is a sequence of failed requests without a success between them. */
export const countFailureStreaks = (samples: readonly Sample[]): number =>
  samples.filter(({ failed }, index) => failed && samples[index - 1]?.failed !== true).length;

/**
 * Requests that are in flight during a crash may succeed or fail in any order. So a success ends an outage only if that request was sent
 * after the first failure had ended.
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

/** Returns the logarithm of the probability that random failures would form this few streaks or fewer. */
function logChanceOfStreaks(samples: readonly Sample[]): number {
  const failures = failuresIn(samples).length;
  const streaks = countFailureStreaks(samples);
  const logWaysToCutStreaks = logChoose(failures - 1, streaks - 1);
  const logWaysToPlaceStreaks = logChoose(samples.length - failures + 1, streaks);
  // Multiplying by the number of streaks gives an upper bound that includes the arrangements with fewer streaks.
  const logArrangements = logWaysToCutStreaks + logWaysToPlaceStreaks + Math.log(streaks);
  return logArrangements - logChoose(samples.length, failures);
}

/** If a component is down, several requests in a row fail. */
const MIN_STREAK_LENGTH = 2;

/** Detects periods in which every request fails. A component that drops requests at random would produce many short streaks instead. */
export const detectOutages: PatternDetector = (samples) => {
  const failures = failuresIn(samples).length;
  const streaks = countFailureStreaks(samples);
  const streaksIfRandom = (failures * (samples.length - failures + 1)) / samples.length;
  const areStreaksShort = failures < MIN_STREAK_LENGTH * streaks;
  const looksRandom = streaks > streaksIfRandom / 2;
  if (areStreaksShort || looksRandom) return undefined;
  const outageCount = countOutages(samples);
  const countText = outageCount === 1 ? 'one outage' : `${outageCount} outages`;
  const detail = streaks === 1 ? 'all in a row' : `in ${countText}`;
  return { pattern: 'outages', detail, logPValue: logChanceOfStreaks(samples) };
};

/** Detects a component that failed at some moment and never recovered: after the first failure had ended, every new request failed too. */
export const detectPermanentStop: PatternDetector = (samples) => {
  const failures = failuresIn(samples);
  const firstFailureEndMs = Math.min(...failures.map(({ toMs }) => toMs));
  const laterSamples = samples.filter(({ fromMs }) => fromMs >= firstFailureEndMs);
  const hasTooLittleEvidence = laterSamples.length === 0 && failures.length <= MIN_STREAK_LENGTH;
  const hasRecovered = laterSamples.some(({ failed }) => !failed);
  if (hasTooLittleEvidence || hasRecovered) return undefined;
  // If earlier failures were followed by a success, a single failure at the end does not show a lasting outage.
  if (failures.length > 1 && samples.at(-2)?.failed === false) return undefined;
  const sinceMs = samples.findLast(({ failed }) => !failed)?.toMs ?? 0;
  const detail = `including every one sent after the first ${(sinceMs / 1000).toFixed(1)} s of the run`;
  // A random streak could lie in any gap between the successes. This streak lies in the last gap, so the probability is divided by `gaps`.
  const gaps = samples.length - failures.length + 1;
  return { pattern: 'stopped', detail, logPValue: logChanceOfStreaks(samples) - Math.log(gaps) };
};

/** Requests that are in flight when a process exits fail within this time of each other. */
const SAME_MOMENT_MS = 500;

/** Whether components began to fail at different times. A shared dependency would have stopped them all at once. */
export function areStaggered(beginsMs: readonly number[]): boolean {
  const sorted = beginsMs.toSorted((a, b) => a - b);
  return sorted.length > 1 && sorted.every((ms, index) => index === 0 || ms - (sorted[index - 1] ?? ms) >= SAME_MOMENT_MS);
}
