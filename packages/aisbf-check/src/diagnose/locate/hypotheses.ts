import type { ExposedStrata, ShareTable } from './members.js';
import type { Strata } from './strata.js';

/** The hypothesis that requests with all these factor levels (given as indexes) fail more often. Without levels it covers all requests. */
export interface Hypothesis {
  /** The position in the list of hypotheses, which is ordered by simplicity and then by level. */
  readonly place: number;
  readonly levels: readonly number[];
  readonly members: ExposedStrata;
}

/** Collects which strata each hypothesis covers, as (hypothesis, stratum, share) entries in preallocated arrays. */
interface HypothesisBuilder {
  readonly levelsByHypothesis: (readonly number[])[];
  addEntry(hypothesis: number, stratum: number, share: number): void;
  /** The strata with failures are those with an index below `failingCount`. */
  toHypotheses(failingCount: number): readonly Hypothesis[];
}

function createBuilder(capacity: number, shares: ShareTable): HypothesisBuilder {
  const levelsByHypothesis: (readonly number[])[] = [];
  const hypothesisIndexes = new Int32Array(capacity);
  const strata = new Int32Array(capacity);
  const shareIndexes = new Uint16Array(capacity);
  const fullShareIndex = shares.indexOf(1);
  let entryCount = 0;
  return {
    levelsByHypothesis,
    addEntry: (hypothesis, stratum, share) => {
      hypothesisIndexes[entryCount] = hypothesis;
      strata[entryCount] = stratum;
      shareIndexes[entryCount] = share === 1 ? fullShareIndex : shares.indexOf(share);
      entryCount += 1;
    },
    toHypotheses: (failingCount) => {
      // A counting sort groups the entries by hypothesis and keeps the order of the strata.
      const starts = new Int32Array(levelsByHypothesis.length + 1);
      for (let entry = 0; entry < entryCount; entry += 1) {
        const nextHypothesis = (hypothesisIndexes[entry] ?? 0) + 1;
        starts[nextHypothesis] = (starts[nextHypothesis] ?? 0) + 1;
      }
      // A running sum turns the counts into the position at which the entries of each hypothesis start.
      for (let index = 0; index < levelsByHypothesis.length; index += 1)
        starts[index + 1] = (starts[index + 1] ?? 0) + (starts[index] ?? 0);
      const nextFree = starts.slice();
      const sorted = { strata: new Int32Array(entryCount), shares: new Uint16Array(entryCount) };
      for (let entry = 0; entry < entryCount; entry += 1) {
        const hypothesis = hypothesisIndexes[entry] ?? 0;
        const position = nextFree[hypothesis] ?? 0;
        nextFree[hypothesis] = position + 1;
        sorted.strata[position] = strata[entry] ?? 0;
        sorted.shares[position] = shareIndexes[entry] ?? 0;
      }
      return levelsByHypothesis.map((levels, index) => {
        const coveredStrata = sorted.strata.subarray(starts[index], starts[index + 1]);
        const firstPassing = coveredStrata.findIndex((stratum) => stratum >= failingCount);
        const members = {
          strata: coveredStrata,
          shares: sorted.shares.subarray(starts[index], starts[index + 1]),
          failingStrata: firstPassing < 0 ? coveredStrata.length : firstPassing,
        };
        return { place: index, levels, members };
      });
    },
  };
}

/** Adds a hypothesis for each pair of levels of different factors in a failed request. Returns a function that looks up a pair's hypothesis. */
function registerPairs<F extends string>(strata: Strata<F>, addHypothesis: (pair: readonly number[]) => number) {
  const { levels, knownLevels, failingStrata } = strata;
  const hypothesisByPair = new Map<number, number>();
  const keyOf = (a: number, b: number): number => (a < b ? a * levels.length + b : b * levels.length + a);
  for (let stratum = 0; stratum < failingStrata; stratum += 1) {
    const [start = 0, end = 0] = [knownLevels.starts[stratum], knownLevels.ends[stratum]];
    for (let i = start; i < end; i += 1) {
      for (let j = i + 1; j < end; j += 1) {
        const [a = 0, b = 0] = [knownLevels.levels[i], knownLevels.levels[j]];
        const key = keyOf(a, b);
        if (!hypothesisByPair.has(key) && levels[a]?.factor !== levels[b]?.factor)
          hypothesisByPair.set(key, addHypothesis(a < b ? [a, b] : [b, a]));
      }
    }
  }
  return (a: number, b: number): number | undefined => hypothesisByPair.get(keyOf(a, b));
}

/** Returns an upper bound for the number of (hypothesis, stratum) entries. */
function maxEntryCount<F extends string>({ size, knownLevels, guesses }: Strata<F>): number {
  // Each stratum has 1 entry for the hypothesis about all requests.
  let sum = size;
  for (let stratum = 0; stratum < size; stratum += 1) {
    const levelCount = (knownLevels.ends[stratum] ?? 0) - (knownLevels.starts[stratum] ?? 0);
    const pairCount = (levelCount * (levelCount - 1)) / 2;
    const guessEntryCount = (guesses[stratum]?.length ?? 0) * (levelCount + 1);
    sum += levelCount + pairCount + guessEntryCount;
  }
  return sum;
}

/** Lists the candidate causes: all requests, each single level, and each pair of levels that occurs in a failed request. */
export function hypothesesOf<F extends string>(strata: Strata<F>, shares: ShareTable): readonly Hypothesis[] {
  const { levels, size, knownLevels, guesses } = strata;
  const builder = createBuilder(maxEntryCount(strata), shares);
  const addHypothesis = (hypothesisLevels: readonly number[]): number => builder.levelsByHypothesis.push(hypothesisLevels) - 1;
  const everything = addHypothesis([]);
  const singles = levels.map((_, level) => addHypothesis([level]));
  const pairOf = registerPairs(strata, addHypothesis);
  for (let stratum = 0; stratum < size; stratum += 1) {
    const [start = 0, end = 0] = [knownLevels.starts[stratum], knownLevels.ends[stratum]];
    // Records a level, and its pair with each known level from `start` to `until`. Pairs of 2 guessed levels are too uncertain to record.
    const recordExposure = (level: number, share: number, until: number): void => {
      builder.addEntry(singles[level] ?? 0, stratum, share);
      for (let index = start; index < until; index += 1) {
        const pair = pairOf(knownLevels.levels[index] ?? 0, level);
        if (pair !== undefined) builder.addEntry(pair, stratum, share * (knownLevels.shares[index] ?? 0));
      }
    };
    builder.addEntry(everything, stratum, 1);
    for (let index = start; index < end; index += 1) recordExposure(knownLevels.levels[index] ?? 0, knownLevels.shares[index] ?? 0, index);
    for (const { level, share } of guesses[stratum] ?? []) recordExposure(level, share, end);
  }
  return builder.toHypotheses(strata.failingStrata);
}
