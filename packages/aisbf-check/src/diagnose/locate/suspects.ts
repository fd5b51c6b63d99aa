import { groupAliasedHypotheses, type Projected } from './aliased-hypotheses.js';
import type { Hypothesis } from './hypotheses.js';
import { logSumExp } from './log-sum.js';
import type { Members, ShareTable } from './members.js';
import type { Priors } from './priors.js';
import type { Strata } from './strata.js';

/** The id of the suspect that covers all requests. */
export const EVERYTHING = '*';

/** A suspect: a set of aliased hypotheses, which no observation of this run can distinguish. */
export interface HypothesisGroup {
  readonly id: string;
  /** The level indexes of the simplest hypotheses. The first represents the group. */
  readonly alternatives: readonly (readonly number[])[];
  /**
   * The components that it blames: one part for each node of a node group, otherwise a single part. Suspects that differ only in the check
   * where the cause is visible have the same parts.
   */
  readonly parts: readonly string[];
  readonly members: Members;
  /** The weighted number of failed requests that may have been exposed to it. */
  readonly failures: number;
  readonly logPrior: number;
}

export function failuresOf({ strata, failing }: Members, failed: Float64Array): number {
  let sum = 0;
  for (let at = 0; at < failing; at += 1) sum += failed[strata[at] ?? 0] ?? 0;
  return sum;
}

/** Returns a key for what a hypothesis blames, without the levels that only say where the cause is visible. */
const partOf = (levels: readonly number[], isScope: (level: number) => boolean): string =>
  levels.filter((level) => !isScope(level)).join('+') || EVERYTHING;

/**
 * Returns the aliased hypotheses with the fewest levels. The one with the largest exposure share comes first, because it can explain the
 * most failures. The order of the factors breaks ties.
 */
function simplestOf(members: readonly Projected[], rankOf: (hypothesis: Hypothesis) => number): readonly Hypothesis[] {
  const fewest = Math.min(...members.map(({ hypothesis }) => hypothesis.levels.length));
  return members
    .filter(({ hypothesis }) => hypothesis.levels.length === fewest)
    .toSorted((a, b) => b.largest - a.largest || rankOf(a.hypothesis) - rankOf(b.hypothesis) || a.hypothesis.place - b.hypothesis.place)
    .map(({ hypothesis }) => hypothesis);
}

/**
 * Returns the suspects: all hypotheses that could explain a failure, with aliased ones grouped together.
 *
 * The order of `factors` breaks ties. `scope` is the factor that says where a cause is visible and is no cause itself.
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
    .map((members) => simplestOf(members, rankOf))
    .toSorted(([a], [b]) => (a?.place ?? 0) - (b?.place ?? 0))
    .flatMap((simplest): readonly HypothesisGroup[] => {
      const [lead] = simplest;
      if (lead === undefined || lead.members.failing === 0) return [];
      return [
        {
          id: lead.levels.join('+') || EVERYTHING,
          parts: [partOf(lead.levels, isScope)],
          alternatives: simplest.map(({ levels }) => levels),
          members: lead.members,
          failures: failuresOf(lead.members, strata.failed),
          logPrior: logSumExp(simplest.map(({ levels }) => priors.logOf(levels))),
        },
      ];
    });
}
