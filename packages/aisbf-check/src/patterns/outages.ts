import { logChoose } from './chance.js';
import { type FailurePattern, failuresIn, type Sample } from './sample.js';

/** Counts the streaks of failures. A streak is a sequence of failed requests without a success between them. */
export const countFailureStreaks = (samples: readonly Sample[]): number =>
  samples.filter(({ failed }, index) => failed && samples[index - 1]?.failed !== true).length;

/** Counts the outages. An outage ends only with a success that started after a failure had ended, because requests in flight at a crash may go either way. */
export function countOutages(samples: readonly Sample[]): number {
  let [outageCount, downSinceMs] = [0, Number.POSITIVE_INFINITY];
  for (const { failed, fromMs, toMs } of samples) {
    if (failed && downSinceMs === Number.POSITIVE_INFINITY) outageCount += 1;
    if (failed) downSinceMs = Math.min(downSinceMs, toMs);
    else if (fromMs >= downSinceMs) downSinceMs = Number.POSITIVE_INFINITY;
  }
  return outageCount;
}

/** Returns the logarithm of the probability that random failures would form this few streaks or fewer. */
function logChanceOfStreaks(samples: readonly Sample[]): number {
  const [failures, streaks] = [failuresIn(samples).length, countFailureStreaks(samples)];
  const ways = logChoose(failures - 1, streaks - 1) + logChoose(samples.length - failures + 1, streaks) + Math.log(streaks);
  return ways - logChoose(samples.length, failures);
}

/** If a component is down, several requests in a row fail. */
const MIN_STREAK_LENGTH = 2;

/** Detects periods in which every request fails. A component that drops requests at random would produce many short streaks instead. */
export const outages: FailurePattern = (samples) => {
  const [failures, streaks] = [failuresIn(samples).length, countFailureStreaks(samples)];
  const expectedStreaks = (failures * (samples.length - failures + 1)) / samples.length;
  if (failures < MIN_STREAK_LENGTH * streaks || 2 * streaks > expectedStreaks) return undefined;
  const outageCount = countOutages(samples);
  const detail = streaks === 1 ? 'all in a row' : `in ${outageCount === 1 ? 'one outage' : `${outageCount} outages`}`;
  return { pattern: 'outages', detail, logChance: logChanceOfStreaks(samples) };
};

/** Detects a component that failed at some moment and never recovered: no request succeeded that started after the first failure had ended. */
export const stopped: FailurePattern = (samples) => {
  const failures = failuresIn(samples);
  const firstEndMs = Math.min(...failures.map(({ toMs }) => toMs));
  const later = samples.filter(({ fromMs }) => fromMs >= firstEndMs);
  if ((later.length === 0 && failures.length <= MIN_STREAK_LENGTH) || later.some(({ failed }) => !failed)) return undefined;
  // If earlier failures were followed by a success, a single failure at the end does not show a lasting outage.
  if (failures.length > 1 && samples.at(-2)?.failed === false) return undefined;
  const sinceMs = samples.findLast(({ failed }) => !failed)?.toMs ?? 0;
  const detail = `including every one sent after the first ${(sinceMs / 1000).toFixed(1)} s of the run`;
  // This streak must be at the end, whereas any other could be anywhere. That makes it less likely to be chance.
  return { pattern: 'stopped', detail, logChance: logChanceOfStreaks(samples) - Math.log(samples.length - failures.length + 1) };
};

/** Requests that are in flight when a process exits fail within this time of each other. */
const SAME_MOMENT_MS = 500;

/** Whether components began to fail at different times. A shared dependency would have stopped them all at once. */
export function areStaggered(beginsMs: readonly number[]): boolean {
  const sorted = beginsMs.toSorted((a, b) => a - b);
  return sorted.length > 1 && sorted.every((ms, index) => index === 0 || ms - (sorted[index - 1] ?? ms) >= SAME_MOMENT_MS);
}
