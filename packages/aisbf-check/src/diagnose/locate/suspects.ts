import { groupAliasedHypotheses, type Projected } from './aliased-hypotheses.js';
import type { Hypothesis } from './hypotheses.js';
import { logSumExp } from './log-sum.js';
import type { ExposedStrata, ShareTable } from './members.js';
import type { Priors } from './priors.js';
import type { Strata } from './strata.js';

// Turns hypotheses about the cause of failures into the suspects that the search works with. A hypothesis names up to 2 levels. A level is one
// value (aisbf-2) of a factor (node), given as an index. Hypotheses are "aliased" if no request of this run can distinguish them.

/** The id of the suspect that covers all requests. */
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
  /** The strata that are exposed to the suspect. A stratum is a set of requests with the same levels. */
  readonly members: ExposedStrata;
  /** The weighted number of failed requests that may have been exposed to it. */
  readonly failures: number;
  readonly logPrior: number;
}

/** Totals the failed requests of the given strata. Only the first `failing` strata have failures. */
export function failuresOf({ strata, failing }: ExposedStrata, failed: Float64Array): number {
  let sum = 0;
  for (let index = 0; index < failing; index += 1) sum += failed[strata[index] ?? 0] ?? 0;
  return sum;
}

/** Returns a key for the components that a hypothesis blames. A level that is no component, such as a check, is left out. */
function componentKeyOf(levels: readonly number[], isScope: (level: number) => boolean): string {
  const componentLevels = levels.filter((level) => !isScope(level));
  return componentLevels.length === 0 ? ALL_REQUESTS_SUSPECT_ID : componentLevels.join('+');
}

/**
 * Returns the aliased hypotheses with the fewest levels. They are sorted by their highest probability of exposure (`largest`), because more
 * exposure can explain more failures. Ties are broken by the order of the factors, and then by the position in the list of hypotheses (`place`).
 */
function simplestOf(aliases: readonly Projected[], rankOf: (hypothesis: Hypothesis) => number): readonly Hypothesis[] {
  const fewest = Math.min(...aliases.map(({ hypothesis }) => hypothesis.levels.length));
  return aliases
    .filter(({ hypothesis }) => hypothesis.levels.length === fewest)
    .toSorted((a, b) => b.largest - a.largest || rankOf(a.hypothesis) - rankOf(b.hypothesis) || a.hypothesis.place - b.hypothesis.place)
    .map(({ hypothesis }) => hypothesis);
}

/**
 * Returns the suspects: all hypotheses that could explain a failure, with aliased ones grouped together.
 *
 * The order of `factors` breaks ties. `scope` is the factor that cannot be a cause itself, such as the check in which a fault shows.
 */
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
      if (representative === undefined || representative.members.failing === 0) return [];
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
