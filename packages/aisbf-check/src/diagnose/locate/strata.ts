import { type LevelIndex, levelIndex } from './level-index.js';
import type { Level, Observation } from './observation.js';

/**
 * Request counts by stratum. A stratum holds the requests that have the same factor levels (node, route, identity and so on). The first
 * `failing` strata are those with failures, so a loop over failures can stop early.
 */
export interface Strata<F extends string> {
  /** All levels. The other fields refer to a level by its index in this list. */
  readonly levels: readonly Level<F>[];
  readonly size: number;
  readonly failing: number;
  /** The counts of each stratum, weighted by `requestWeight`. */
  readonly failed: Float64Array;
  readonly passed: Float64Array;
  /** The stratum of each observation, or undefined if that stratum has no failures. */
  readonly stratumByObservation: readonly (number | undefined)[];
  readonly knownLevels: StratumExposures;
  /** For each stratum, the possible levels of the factors whose level is unknown. */
  readonly guesses: readonly (readonly Guess[])[];
}

/** The level indexes and exposure probabilities (`shares`) of all strata, in flat arrays. Stratum `s` has the entries from `starts[s]` to `ends[s]`. */
export interface StratumExposures {
  readonly starts: Int32Array;
  readonly ends: Int32Array;
  readonly levels: Int32Array;
  readonly shares: Float64Array;
}

/** A level that the requests may have had, with the probability (`share`) that they had it. */
export interface Guess {
  readonly level: number;
  readonly share: number;
}

/** The assumed correlation between the outcomes of requests in one stratum. */
const INTRACLASS_CORRELATION = 0.02;

/**
 * Returns the weight of one request in a stratum. Identical requests do not fail independently, so their effective sample size is smaller:
 * the design effect of Kish (1965), Survey Sampling, 5.4.
 */
const requestWeight = (requests: number): number => 1 / (1 + (requests - 1) * INTRACLASS_CORRELATION);

/** Returns a cached function that lists every level of the given factors. The levels of a factor are equally likely. */
function createGuesser<F extends string>(index: LevelIndex<F>): (unknown: readonly F[]) => readonly Guess[] {
  const cache = new Map<string, readonly Guess[]>();
  return (unknown) => {
    const key = unknown.join();
    const guesses =
      cache.get(key) ??
      unknown.flatMap((factor) => {
        const all = index.ofFactor(factor);
        return all.map((level) => ({ level, share: 1 / all.length }));
      });
    cache.set(key, guesses);
    return guesses;
  };
}

const NONE: readonly never[] = [];

/** A stratum while it is being built. `start` and `end` delimit its levels in the flat arrays. */
interface StratumCounts<F extends string> {
  readonly start: number;
  readonly end: number;
  readonly unknown: readonly F[];
  failed: number;
  of: number;
}

export function stratify<F extends string>(observations: readonly Observation<F>[]): Strata<F> {
  const index = levelIndex<F>();
  const capacity = observations.reduce((sum, { met }) => sum + met.length, 0);
  const levels = new Int32Array(capacity);
  const shares = new Float64Array(capacity);
  const strata = new Map<string, StratumCounts<F>>();
  let end = 0;
  const stratumByObservation = observations.map(({ met, unknown = NONE, failed, of }) => {
    const start = end;
    let key = unknown.join();
    for (const exposure of met) {
      const level = index.indexOf(exposure);
      const share = exposure.share ?? 1;
      levels[end] = level;
      shares[end] = share;
      end += 1;
      key += share === 1 ? ` ${level}` : ` ${level}*${share}`;
    }
    const existing = strata.get(key);
    if (existing === undefined) {
      const created = { start, end, unknown, failed, of };
      strata.set(key, created);
      return created;
    }
    // The existing stratum already has these levels, so the next observation may overwrite the copy that was just written.
    end = start;
    existing.failed += failed;
    existing.of += of;
    return existing;
  });
  const all = [...strata.values()];
  const failingStrata = all.filter(({ failed }) => failed > 0);
  const ordered = [...failingStrata, ...all.filter(({ failed, of }) => failed === 0 && of > 0)];
  const failingIndexes = new Map(failingStrata.map((stratum, position) => [stratum, position]));
  const guess = createGuesser(index);
  return {
    levels: index.levels,
    size: ordered.length,
    failing: failingStrata.length,
    failed: Float64Array.from(ordered, ({ failed, of }) => failed * requestWeight(of)),
    passed: Float64Array.from(ordered, ({ failed, of }) => (of - failed) * requestWeight(of)),
    stratumByObservation: stratumByObservation.map((stratum) => failingIndexes.get(stratum)),
    knownLevels: {
      starts: Int32Array.from(ordered, ({ start }) => start),
      ends: Int32Array.from(ordered, (stratum) => stratum.end),
      levels,
      shares,
    },
    guesses: ordered.map(({ unknown }) => (unknown.length === 0 ? NONE : guess(unknown))),
  };
}
