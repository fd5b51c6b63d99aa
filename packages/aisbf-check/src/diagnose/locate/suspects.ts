import { groupAliasedHypotheses, type Projected } from './aliased-hypotheses.js';
import type { Hypothesis } from './hypotheses.js';
import { logSumExp } from './log-sum.js';
import type { ExposedStrata, ShareTable } from './members.js';
import type { Priors } from './priors.js';
import type { Strata } from './strata.js';

export const ALL_REQUESTS_SUSPECT_ID = '*';

/** A suspect: a set of aliased hypotheses. */
export interface HypothesisGroup {
  readonly id: string;
  /** The level indexes of the simplest hypotheses. The first represents the group. */
  readonly alternatives: readonly (readonly number[])[];
  /**
   * The ids of the components that the suspect blames. A group of nodes has an id for each node, and any other suspect has 1 id.
   * The id ignores the check, so "node a in check x" and "node a in check y" have the same parts.
   */
  readonly parts: readonly string[];
  readonly members: ExposedStrata;
  /** The weighted number of failed requests that may have been exposed to it. */
  readonly failures: number;
  readonly logPrior: number;
}

export function failuresOf({ strata, failingStrata }: ExposedStrata, failed: Float64Array): number {
  let sum = 0;
  for (let index = 0; index < failingStrata; index += 1) sum += failed[strata[index] ?? 0] ?? 0;
  return sum;
}

/** Returns a key for the components that a hypothesis blames. A level that is no component, such as a check, is left out. */
function componentKeyOf(levels: readonly number[], isScope: (level: number) => boolean): string {
  const componentLevels = levels.filter((level) => !isScope(level));
  return componentLevels.length === 0 ? ALL_REQUESTS_SUSPECT_ID : componentLevels.join('+');
}

/** The hypothesis with the highest exposure comes first, because it can explain more failures. */
function simplestOf(aliases: readonly Projected[], rankOf: (hypothesis: Hypothesis) => number): readonly Hypothesis[] {
  const fewest = Math.min(...aliases.map(({ hypothesis }) => hypothesis.levels.length));
  return aliases
    .filter(({ hypothesis }) => hypothesis.levels.length === fewest)
    .toSorted((a, b) => b.largest - a.largest || rankOf(a.hypothesis) - rankOf(b.hypothesis) || a.hypothesis.place - b.hypothesis.place)
    .map(({ hypothesis }) => hypothesis);
}

/** Returns all hypotheses that could explain a failure, with aliased ones grouped together. */
export function suspectsOf<F extends string>(
  hypotheses: readonly Hypothesis[],
  strata: Strata<F>,
  shares: ShareTable,
  priors: Priors,
  { factors, scope }: { readonly factors: readonly F[]; readonly scope?: F },
): readonly HypothesisGroup[] {
  const ranks = strata.levels.map(({ factor }) => factors.indexOf(factor));
  const rankOf = ({ levels }: Hypothesis): number => levels.reduce((sum, level) => sum + (ranks[level] ?? 0), 0);
  const isScope = (level: number): boolean => strata.levels[level]?.factor === scope;
  return groupAliasedHypotheses(hypotheses, strata.size, shares)
    .map((aliases) => simplestOf(aliases, rankOf))
    .toSorted(([a], [b]) => (a?.place ?? 0) - (b?.place ?? 0))
    .flatMap((simplest): readonly HypothesisGroup[] => {
      const [representative] = simplest;
      if (representative === undefined || representative.members.failingStrata === 0) return [];
      return [
        {
          id: representative.levels.join('+') || ALL_REQUESTS_SUSPECT_ID,
          parts: [componentKeyOf(representative.levels, isScope)],
          alternatives: simplest.map(({ levels }) => levels),
          members: representative.members,
          failures: failuresOf(representative.members, strata.failed),
          logPrior: logSumExp(simplest.map(({ levels }) => priors.logOf(levels))),
        },
      ];
    });
}
