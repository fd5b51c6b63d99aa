import { afterEverything, type Judging } from './judging.js';
import { oncePerRun } from './shared.js';

/** Some checks call `afterEverything` several times in a row before they send a probe. */
const QUIET_WAITS = 3;

/** Waits until all other test cases have ended, so that what follows takes nothing from their budget or their time. */
export const untilEndOfRun = oncePerRun(function* (): Judging<void> {
  for (let [quietWaits, countBefore] = [0, -1]; quietWaits < QUIET_WAITS;) {
    const count = [...(yield* afterEverything()).all()].length;
    quietWaits = count === countBefore ? quietWaits + 1 : 0;
    countBefore = count;
  }
});
