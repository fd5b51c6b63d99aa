import type { Hypothesis } from './hypotheses.js';
import type { Members, ShareTable } from './members.js';
import type { Strata } from './strata.js';

/** A level (such as one node) that may fail together with other levels of its factor. A stratum is a set of requests with the same levels. */
export interface GroupLevel {
  readonly level: number;
  readonly members: Members;
  /** The strata of `members` in which this factor's level is known. The others are no evidence of who belongs to a group. */
  readonly known: Members;
}

/** Returns every level of a factor as a candidate member of a failing group. */
export function groupLevels<F extends string>(
  factor: F | undefined,
  hypotheses: readonly Hypothesis[],
  { levels, guesses, failing }: Strata<F>,
): readonly GroupLevel[] {
  const isGuessed = guesses.map((all) => all.some(({ level }) => levels[level]?.factor === factor));
  return hypotheses.flatMap(({ levels: [level, another], members }) => {
    if (level === undefined || another !== undefined || levels[level]?.factor !== factor) return [];
    const isKnown = (_: number, at: number): boolean => isGuessed[members.strata[at] ?? 0] === false;
    const strata = members.strata.filter(isKnown);
    return {
      level,
      members,
      known: { strata, shares: members.shares.filter(isKnown), failing: strata.filter((stratum) => stratum < failing).length },
    };
  });
}

/** Returns the union of the levels' strata. A request is exposed to a group if it is exposed to any of its levels. */
export function unionOfGroupLevels<F extends string>(
  levels: readonly GroupLevel[],
  { failing, size }: Strata<F>,
  shares: ShareTable,
): Members {
  const fullShareIndex = shares.indexOf(1);
  const sums = new Float64Array(size);
  for (const { members } of levels) {
    for (let at = 0; at < members.strata.length; at += 1) {
      const stratum = members.strata[at] ?? 0;
      sums[stratum] = (sums[stratum] ?? 0) + (shares.values[members.shares[at] ?? 0] ?? 0);
    }
  }
  const exposedStrata = new Int32Array(size);
  const shareIndexes = new Uint16Array(size);
  let count = 0;
  let failingCount = 0;
  for (let stratum = 0; stratum < size; stratum += 1) {
    const share = sums[stratum] ?? 0;
    if (share === 0) continue;
    exposedStrata[count] = stratum;
    shareIndexes[count] = share === 1 ? fullShareIndex : shares.indexOf(Math.min(1, share));
    count += 1;
    if (stratum < failing) failingCount = count;
  }
  return { strata: exposedStrata.slice(0, count), shares: shareIndexes.slice(0, count), failing: failingCount };
}
