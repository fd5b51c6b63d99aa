import { FAILURE_RATES, logPriorOfRates } from './assumptions.js';
import type { Gains } from './gains.js';
import { type GroupLevel, groupLevels, unionOfGroupLevels } from './group-levels.js';
import type { Hypothesis } from './hypotheses.js';
import { logBinomial } from './log-sum.js';
import type { ShareTable } from './members.js';
import type { Strata } from './strata.js';
import { failuresOf, type HypothesisGroup } from './suspects.js';

// Every `rate` in this file is an index in FAILURE_RATES.

/** `doubt` is the probability that the search wrongly put this level into a group, or wrongly left it out. */
export interface Membership {
  readonly level: number;
  readonly doubt: number;
}

export interface Groups {
  /** Returns the membership of each level of the factor, whether or not the level is in the group. */
  membershipsOf(group: HypothesisGroup, rate: number, gains: Gains): readonly Membership[];
  /** Returns the groups with the highest gain in log-likelihood, best first. */
  propose(gains: Gains): readonly { readonly suspect: HypothesisGroup; readonly gain: number }[];
}

const MAX_PROPOSED = 4;

const groupKey = (levels: readonly GroupLevel[]): string =>
  levels
    .map(({ level }) => level)
    .toSorted((a, b) => a - b)
    .join();

/**
 * Finds groups of levels of one factor that fail together, such as 3 of 20 nodes. At a given failure rate, the gains of the levels are
 * independent. The best group of size k therefore consists of the k levels with the highest gains. Its prior is divided by (n choose k).
 */
export function groupsOf<F extends string>(
  factor: F | undefined,
  hypotheses: readonly Hypothesis[],
  strata: Strata<F>,
  shares: ShareTable,
  logPrior: number,
): Groups {
  const levels = groupLevels(factor, hypotheses, strata);
  // A group has at least 2 levels, and never all of them.
  const possibleSizeCount = levels.length - 2;
  // The prior is spread evenly over the sizes, and then over the groups of each size.
  const logPriorBySize = levels.map((_, size) => logPrior - Math.log(possibleSizeCount) - logBinomial(levels.length, size));
  const cache = new Map<string, HypothesisGroup>();
  /** The same group always gives the same object. */
  const suspectOf = (members: readonly GroupLevel[]): HypothesisGroup => {
    const id = groupKey(members);
    const cached = cache.get(id);
    if (cached !== undefined) return cached;
    const sortedLevels = members.map(({ level }) => level).toSorted((a, b) => a - b);
    const exposedStrata = unionOfGroupLevels(members, strata, shares);
    const suspect = {
      id,
      parts: sortedLevels.map(String),
      alternatives: [sortedLevels],
      members: exposedStrata,
      failures: failuresOf(exposedStrata, strata.failed),
      logPrior: logPriorBySize[members.length] ?? 0,
    };
    cache.set(id, suspect);
    return suspect;
  };
  const bestGroupAtRate = (rate: number, gains: readonly Float64Array[]) => {
    const ranked = levels.map((level, index) => ({ level, gain: gains[index]?.[rate] ?? 0 })).toSorted((a, b) => b.gain - a.gain);
    let gainSum = 0;
    let bestScore = Number.NEGATIVE_INFINITY;
    let bestSize = 0;
    for (let size = 1; size < levels.length; size += 1) {
      gainSum += ranked[size - 1]?.gain ?? 0;
      const score = gainSum + (logPriorBySize[size] ?? 0);
      if (size > 1 && score > bestScore) {
        bestScore = score;
        bestSize = size;
      }
    }
    return { members: ranked.slice(0, bestSize).map(({ level }) => level), gain: bestScore + (logPriorOfRates[rate] ?? 0) };
  };
  return {
    membershipsOf: ({ parts }, rate, gains) => {
      // Adding 0.5 to both counts keeps the odds finite.
      const priorLogOdds = Math.log((parts.length + 0.5) / (levels.length - parts.length + 0.5));
      // Only the requests whose level is known count as evidence.
      return levels.map(({ level, known }) => {
        const membershipLogOdds = (gains.of(known)[rate] ?? 0) + priorLogOdds;
        const isMember = parts.includes(String(level));
        const logOddsOfBeingRight = isMember ? membershipLogOdds : -membershipLogOdds;
        return { level, doubt: 1 / (1 + Math.exp(logOddsOfBeingRight)) };
      });
    },
    propose: (gains) => {
      if (possibleSizeCount < 1) return [];
      const levelGains = levels.map(({ known }) => gains.of(known));
      const found = FAILURE_RATES.map((_, rate) => bestGroupAtRate(rate, levelGains)).toSorted((a, b) => b.gain - a.gain);
      // A Map keeps the last value of a key, so the reversal keeps the highest gain of each group.
      const distinct = new Map(found.toReversed().map((group) => [groupKey(group.members), group]));
      return [...distinct.values()]
        .toSorted((a, b) => b.gain - a.gain)
        .slice(0, MAX_PROPOSED)
        .map(({ members, gain }) => ({ suspect: suspectOf(members), gain }));
    },
  };
}
