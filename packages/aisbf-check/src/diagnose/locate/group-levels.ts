import type { Hypothesis } from './hypotheses.js';
import type { ExposedStrata, ShareTable } from './members.js';
import type { Strata } from './strata.js';

/** A level that may fail together with other levels of its factor. */
export interface GroupLevel {
  /** The index of the level in `Strata.levels`. */
  readonly level: number;
  readonly members: ExposedStrata;
  /** The strata of `members` that certainly have this level. A stratum whose level was only guessed is no evidence about a group. */
  readonly known: ExposedStrata;
}

export function groupLevels<F extends string>(
  factor: F | undefined,
  hypotheses: readonly Hypothesis[],
  { levels, guesses, failingStrata }: Strata<F>,
): readonly GroupLevel[] {
  const isGuessedByStratum = guesses.map((stratumGuesses) => stratumGuesses.some(({ level }) => levels[level]?.factor === factor));
  return hypotheses.flatMap(({ levels: [level, secondLevel], members }) => {
    const isSingleLevel = level !== undefined && secondLevel === undefined;
    if (!isSingleLevel || levels[level]?.factor !== factor) return [];
    const isKnown = (_: number, index: number): boolean => isGuessedByStratum[members.strata[index] ?? 0] === false;
    const knownStrata = members.strata.filter(isKnown);
    const failingCount = knownStrata.filter((stratum) => stratum < failingStrata).length;
    return { level, members, known: { strata: knownStrata, shares: members.shares.filter(isKnown), failingStrata: failingCount } };
  });
}

/** Returns the union of the levels' strata. A request is exposed to a group if it is exposed to any of its levels. */
export function unionOfGroupLevels<F extends string>(
  levels: readonly GroupLevel[],
  { failingStrata, size }: Strata<F>,
  shares: ShareTable,
): ExposedStrata {
  const fullShareIndex = shares.indexOf(1);
  const shareByStratum = new Float64Array(size);
  for (const { members } of levels) {
    for (let index = 0; index < members.strata.length; index += 1) {
      const stratum = members.strata[index] ?? 0;
      const share = shares.values[members.shares[index] ?? 0] ?? 0;
      shareByStratum[stratum] = (shareByStratum[stratum] ?? 0) + share;
    }
  }
  const exposedStrata = new Int32Array(size);
  const shareIndexes = new Uint16Array(size);
  let count = 0;
  let failingCount = 0;
  for (let stratum = 0; stratum < size; stratum += 1) {
    const share = shareByStratum[stratum] ?? 0;
    if (share === 0) continue;
    exposedStrata[count] = stratum;
    shareIndexes[count] = share === 1 ? fullShareIndex : shares.indexOf(Math.min(1, share));
    count += 1;
    if (stratum < failingStrata) failingCount = count;
  }
  return { strata: exposedStrata.slice(0, count), shares: shareIndexes.slice(0, count), failingStrata: failingCount };
}
