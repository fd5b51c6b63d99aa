import { minBy } from 'es-toolkit';
import { type Fit, failuresIn, type PatternDetector } from './sample.js';
import { NEARLY_ALL, scoreFailureSplit } from './split.js';

/** Detects failures that are limited to one kind of request, such as writes. If only a part of that kind fails, the pattern is `some`. */
export const detectFailuresByKind: PatternDetector = (samples) => {
  const kinds = [...new Set(failuresIn(samples).flatMap((sample) => sample.kinds))];
  const fits = kinds.flatMap((kind): readonly Fit[] => {
    const split = scoreFailureSplit(samples, (sample) => sample.kinds.includes(kind), kinds.length);
    if (split === undefined) return [];
    const { failureRate, logPValue } = split;
    if (failureRate >= NEARLY_ALL) return [{ pattern: 'by-kind', detail: `specifically the ${kind}`, logPValue }];
    return [{ pattern: 'some', detail: `specifically ${Math.round(100 * failureRate)} % of the ${kind}`, logPValue }];
  });
  return minBy(fits, ({ logPValue }) => logPValue);
};
