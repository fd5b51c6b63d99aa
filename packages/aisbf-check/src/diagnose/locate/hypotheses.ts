import type { Members, ShareTable } from './members.js';
import type { Strata } from './strata.js';

/** The hypothesis that requests with all these factor levels (given as indexes) fail more often. Without levels it covers all requests. */
export interface Hypothesis {
  /** The position in the list of hypotheses, which is ordered by simplicity and then by level. */
  readonly place: number;
  readonly levels: readonly number[];
  readonly members: Members;
}

/** Collects which strata (sets of requests with the same levels) each hypothesis covers. */
interface HypothesisBuilder {
  /** The levels of each hypothesis, by its index. */
  readonly named: (readonly number[])[];
  put(hypothesis: number, stratum: number, share: number): void;
  toHypotheses(failing: number): readonly Hypothesis[];
}

function createBuilder(capacity: number, shares: ShareTable): HypothesisBuilder {
  const named: (readonly number[])[] = [];
  const hypothesisIndexes = new Int32Array(capacity);
  const strata = new Int32Array(capacity);
  const shareIndexes = new Uint16Array(capacity);
  const fullShareIndex = shares.indexOf(1);
  let used = 0;
  return {
    named,
    put: (hypothesis, stratum, share) => {
      hypothesisIndexes[used] = hypothesis;
      strata[used] = stratum;
      shareIndexes[used] = share === 1 ? fullShareIndex : shares.indexOf(share);
      used += 1;
    },
    toHypotheses: (failing) => {
      // A counting sort groups the entries by hypothesis and keeps the order of the strata.
      const starts = new Int32Array(named.length + 1);
      for (let at = 0; at < used; at += 1) starts[(hypothesisIndexes[at] ?? 0) + 1] = (starts[(hypothesisIndexes[at] ?? 0) + 1] ?? 0) + 1;
      for (let at = 0; at < named.length; at += 1) starts[at + 1] = (starts[at + 1] ?? 0) + (starts[at] ?? 0);
      const next = starts.slice();
      const sorted = { strata: new Int32Array(used), shares: new Uint16Array(used) };
      for (let at = 0; at < used; at += 1) {
        const to = next[hypothesisIndexes[at] ?? 0] ?? 0;
        next[hypothesisIndexes[at] ?? 0] = to + 1;
        sorted.strata[to] = strata[at] ?? 0;
        sorted.shares[to] = shareIndexes[at] ?? 0;
      }
      return named.map((levels, at) => {
        const coveredStrata = sorted.strata.subarray(starts[at], starts[at + 1]);
        const firstPassing = coveredStrata.findIndex((stratum) => stratum >= failing);
        const members = {
          strata: coveredStrata,
          shares: sorted.shares.subarray(starts[at], starts[at + 1]),
          failing: firstPassing < 0 ? coveredStrata.length : firstPassing,
        };
        return { place: at, levels, members };
      });
    },
  };
}

/** Registers each pair of levels of different factors that a failed request may have had, and returns a lookup of a pair's hypothesis. */
function registerPairs<F extends string>({ levels, met, failing }: Strata<F>, addHypothesis: (pair: readonly number[]) => number) {
  const hypothesisByPair = new Map<number, number>();
  const keyOf = (a: number, b: number): number => (a < b ? a * levels.length + b : b * levels.length + a);
  for (let stratum = 0; stratum < failing; stratum += 1) {
    const [start = 0, end = 0] = [met.starts[stratum], met.ends[stratum]];
    for (let i = start; i < end; i += 1) {
      for (let j = i + 1; j < end; j += 1) {
        const [a = 0, b = 0] = [met.levels[i], met.levels[j]];
        const key = keyOf(a, b);
        if (!hypothesisByPair.has(key) && levels[a]?.factor !== levels[b]?.factor)
          hypothesisByPair.set(key, addHypothesis(a < b ? [a, b] : [b, a]));
      }
    }
  }
  return (a: number, b: number): number | undefined => hypothesisByPair.get(keyOf(a, b));
}

/** Returns an upper bound for the number of (hypothesis, stratum) entries. */
function maxEntryCount<F extends string>({ size, met, guesses }: Strata<F>): number {
  let sum = size;
  for (let stratum = 0; stratum < size; stratum += 1) {
    const levelCount = (met.ends[stratum] ?? 0) - (met.starts[stratum] ?? 0);
    sum += levelCount + (levelCount * (levelCount - 1)) / 2 + (guesses[stratum]?.length ?? 0) * (levelCount + 1);
  }
  return sum;
}

/** Lists the candidate causes: all requests, each single level, and each pair of levels that occurs in a failed request. */
export function hypothesesOf<F extends string>(strata: Strata<F>, shares: ShareTable): readonly Hypothesis[] {
  const { levels, size, met, guesses } = strata;
  const builder = createBuilder(maxEntryCount(strata), shares);
  const addHypothesis = (hypothesisLevels: readonly number[]): number => builder.named.push(hypothesisLevels) - 1;
  const everything = addHypothesis([]);
  const singles = levels.map((_, level) => addHypothesis([level]));
  const pairOf = registerPairs(strata, addHypothesis);
  for (let stratum = 0; stratum < size; stratum += 1) {
    const [start = 0, end = 0] = [met.starts[stratum], met.ends[stratum]];
    // Records a level and its pairs with the stratum's levels before `until`. Pairs of 2 guessed levels are too uncertain to record.
    const recordExposure = (level: number, share: number, until: number): void => {
      builder.put(singles[level] ?? 0, stratum, share);
      for (let at = start; at < until; at += 1) {
        const pair = pairOf(met.levels[at] ?? 0, level);
        if (pair !== undefined) builder.put(pair, stratum, share * (met.shares[at] ?? 0));
      }
    };
    builder.put(everything, stratum, 1);
    for (let at = start; at < end; at += 1) recordExposure(met.levels[at] ?? 0, met.shares[at] ?? 0, at);
    for (const { level, share } of guesses[stratum] ?? []) recordExposure(level, share, end);
  }
  return builder.toHypotheses(strata.failing);
}
