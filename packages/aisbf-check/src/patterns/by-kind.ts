import { minBy } from 'es-toolkit';
import { type Fit, failuresIn, type PatternDetector, type Sample } from './sample.js';
import { NEARLY_ALL, scoreFailureSplit } from './split.js';

/** Tests whether the failures are limited to this kind. The more kinds are tested, the more likely one fits by chance. */
function fitOfKind(samples: readonly Sample[], kind: string, testedKindCount: number): Fit | undefined {
  const split = scoreFailureSplit(samples, (sample) => sample.kinds.includes(kind), testedKindCount);
  if (split === undefined) return undefined;
  const { failureRate, logPValue } = split;
  if (failureRate >= NEARLY_ALL) return { pattern: 'by-kind', detail: `specifically the ${kind}`, logPValue };
  // Many requests of this kind succeed, so it gets the catch-all pattern `some`. The description still names the kind.
  return { pattern: 'some', detail: `specifically ${Math.round(100 * failureRate)} % of the ${kind}`, logPValue };
}

/**
 * Detects failures that are limited to one kind of request. If several kinds fit, the one that is least likely to fit by chance wins.
 *
 * @example All writes to MySQL fail, and all reads succeed: "specifically the writes".
 */
export const detectFailuresByKind: PatternDetector = (samples) => {
  const failingKinds = new Set(failuresIn(samples).flatMap((sample) => sample.kinds));
  const fits = [...failingKinds].flatMap((kind) => fitOfKind(samples, kind, failingKinds.size) ?? []);
  return minBy(fits, ({ logPValue }) => logPValue);
};
