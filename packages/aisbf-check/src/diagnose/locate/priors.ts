import { CAUSE_KIND_WEIGHTS } from './assumptions.js';
import type { Strata } from './strata.js';

export interface Priors {
  /** Returns the log prior probability that this combination of levels (given as indexes) is the cause. */
  logOf(levels: readonly number[]): number;
  /** The total log prior probability of all groups of levels of one factor. */
  readonly logOfGroups: number;
}

/**
 * Builds a hierarchical prior over causes: first a kind (a node, a route with an identity), then one of that kind, so that 200 nodes do not
 * outweigh 6 routes. The extended BIC (Chen and Chen 2008, Biometrika 95) has the same aim: it penalizes by the log of the number of choices.
 */
export function priorsOf<F extends string>({ levels }: Strata<F>, choices?: Readonly<Partial<Record<F, number>>>): Priors {
  const sizes = new Map<F, number>();
  for (const { factor } of levels) sizes.set(factor, (sizes.get(factor) ?? 0) + 1);
  const pairs = (sizes.size * (sizes.size - 1)) / 2;
  const totalWeight =
    CAUSE_KIND_WEIGHTS.everything + CAUSE_KIND_WEIGHTS.level * sizes.size + CAUSE_KIND_WEIGHTS.pair * pairs + CAUSE_KIND_WEIGHTS.group;
  const weights = [CAUSE_KIND_WEIGHTS.everything, CAUSE_KIND_WEIGHTS.level, CAUSE_KIND_WEIGHTS.pair];
  const logSizes = levels.map(({ factor }) => Math.log(choices?.[factor] ?? sizes.get(factor) ?? 1));
  return {
    logOf: (causeLevels) =>
      causeLevels.reduce((log, level) => log - (logSizes[level] ?? 0), Math.log((weights[causeLevels.length] ?? 0) / totalWeight)),
    logOfGroups: Math.log(CAUSE_KIND_WEIGHTS.group / totalWeight),
  };
}
