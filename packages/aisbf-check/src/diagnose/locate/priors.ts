import { CAUSE_KIND_WEIGHTS } from './assumptions.js';
import type { Strata } from './strata.js';

export interface Priors {
  /** Returns the log prior probability that this combination of levels (given as indexes) is the cause. */
  logOf(levels: readonly number[]): number;
  /** The total log prior probability of all groups of levels of one factor. */
  readonly logOfGroups: number;
}

/**
 * Builds a hierarchical prior: it picks a kind of cause first, and then one cause of that kind, so that 200 nodes do not outweigh 6 routes.
 * The extended BIC (Chen and Chen 2008, Biometrika 95) penalizes by the log of the number of choices for the same reason.
 *
 * @param choices the total number of levels of a factor, if the observed requests cover only some of them
 */
export function priorsOf<F extends string>({ levels }: Strata<F>, choices?: Readonly<Partial<Record<F, number>>>): Priors {
  const levelCountByFactor = new Map<F, number>();
  for (const { factor } of levels) levelCountByFactor.set(factor, (levelCountByFactor.get(factor) ?? 0) + 1);
  const factorPairCount = (levelCountByFactor.size * (levelCountByFactor.size - 1)) / 2;
  const totalWeight =
    CAUSE_KIND_WEIGHTS.everything +
    CAUSE_KIND_WEIGHTS.level * levelCountByFactor.size +
    CAUSE_KIND_WEIGHTS.pair * factorPairCount +
    CAUSE_KIND_WEIGHTS.group;
  const weightByLevelCount = [CAUSE_KIND_WEIGHTS.everything, CAUSE_KIND_WEIGHTS.level, CAUSE_KIND_WEIGHTS.pair];
  const logChoiceCounts = levels.map(({ factor }) => Math.log(choices?.[factor] ?? levelCountByFactor.get(factor) ?? 1));
  return {
    logOf: (causeLevels) => {
      const logPriorOfKind = Math.log((weightByLevelCount[causeLevels.length] ?? 0) / totalWeight);
      return causeLevels.reduce((logPrior, level) => logPrior - (logChoiceCounts[level] ?? 0), logPriorOfKind);
    },
    logOfGroups: Math.log(CAUSE_KIND_WEIGHTS.group / totalWeight),
  };
}
