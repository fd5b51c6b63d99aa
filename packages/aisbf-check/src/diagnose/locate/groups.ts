import { FAILURE_RATES, logPriorOfRates } from './assumptions.js';
import type { Gains } from './gains.js';
import { type GroupLevel, groupLevels, unionOfGroupLevels } from './group-levels.js';
import type { Hypothesis } from './hypotheses.js';
import { logBinomial } from './log-sum.js';
import type { ShareTable } from './members.js';
import type { Strata } from './strata.js';
import { failuresOf, type HypothesisGroup } from './suspects.js';

/** `doubt` is the probability that a level was wrongly included in a group, or wrongly excluded from it. */
export interface Membership {
  readonly level: number;
  readonly doubt: number;
}

export interface Groups {
  /** Returns the doubt about each level of the factor. `rate` is an index in the grid of failure rates. */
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
 * Finds groups of levels of one factor that fail together, such as 3 of 20 nodes. At a given failure rate each level contributes its own
 * log-likelihood, so the best group of size k is the top k levels and no subset search is needed. Its penalty is log(n choose k).
 */
export function groupsOf<F extends string>(
  factor: F | undefined,
  hypotheses: readonly Hypothesis[],
  strata: Strata<F>,
  shares: ShareTable,
  logPrior: number,
): Groups {
  const levels = groupLevels(factor, hypotheses, strata);
  const possibleSizeCount = levels.length - 2;
  const priors = levels.map((_, size) => logPrior - Math.log(possibleSizeCount) - logBinomial(levels.length, size));
  const cache = new Map<string, HypothesisGroup>();
  const suspectOf = (members: readonly GroupLevel[]): HypothesisGroup => {
    const id = groupKey(members);
    const known = cache.get(id);
    if (known !== undefined) return known;
    const sortedLevels = members.map(({ level }) => level).toSorted((a, b) => a - b);
    const touched = unionOfGroupLevels(members, strata, shares);
    const suspect = {
      id,
      parts: sortedLevels.map(String),
      alternatives: [sortedLevels],
      members: touched,
      failures: failuresOf(touched, strata.failed),
      logPrior: priors[members.length] ?? 0,
    };
    cache.set(id, suspect);
    return suspect;
  };
  const bestGroupAtRate = (rate: number, gains: readonly Float64Array[]) => {
    const ranked = levels.map((level, index) => ({ level, gain: gains[index]?.[rate] ?? 0 })).toSorted((a, b) => b.gain - a.gain);
    let [sum, gain, size] = [0, Number.NEGATIVE_INFINITY, 0];
    for (let count = 1; count < levels.length; count += 1) {
      sum += ranked[count - 1]?.gain ?? 0;
      const score = sum + (priors[count] ?? 0);
      if (count > 1 && score > gain) [gain, size] = [score, count];
    }
    return { members: ranked.slice(0, size).map(({ level }) => level), gain: gain + (logPriorOfRates[rate] ?? 0) };
  };
  return {
    membershipsOf: ({ parts }, rate, gains) => {
      const logOdds = Math.log((parts.length + 0.5) / (levels.length - parts.length + 0.5));
      return levels.map(({ level, known }) => {
        const membershipLogOdds = (gains.of(known)[rate] ?? 0) + logOdds;
        return { level, doubt: 1 / (1 + Math.exp(parts.includes(String(level)) ? membershipLogOdds : -membershipLogOdds)) };
      });
    },
    propose: (gains) => {
      if (possibleSizeCount < 1) return [];
      const levelGains = levels.map(({ known }) => gains.of(known));
      const found = FAILURE_RATES.map((_, rate) => bestGroupAtRate(rate, levelGains)).toSorted((a, b) => b.gain - a.gain);
      const distinct = new Map(found.toReversed().map((one) => [groupKey(one.members), one]));
      return [...distinct.values()]
        .toSorted((a, b) => b.gain - a.gain)
        .slice(0, MAX_PROPOSED)
        .map(({ members, gain }) => ({ suspect: suspectOf(members), gain }));
    },
  };
}
