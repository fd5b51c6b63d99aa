import { type LevelIndex, levelIndex } from './level-index.js';
import type { Level, Observation } from './observation.js';

/**
 * Request counts by stratum. A stratum holds the requests that have the same factor levels (node, route, identity and so on). The first
 * `failing` strata are those with failures, so a loop over failures can stop early.
 */
export interface Strata<F extends string> {
  readonly levels: readonly Level<F>[];
  readonly size: number;
  readonly failing: number;
  readonly failed: Float64Array;
  readonly passed: Float64Array;
  /** The stratum of each observation, or undefined if that stratum has no failures. */
  readonly of: readonly (number | undefined)[];
  readonly met: StratumExposures;
  /** For each stratum, the possible levels of the factors whose level is unknown. */
  readonly guesses: readonly (readonly Guess[])[];
}

/** The level indexes and exposure probabilities of all strata, in flat arrays. Those of stratum `s` run from `starts[s]` to `ends[s]`. */
export interface StratumExposures {
  readonly starts: Int32Array;
  readonly ends: Int32Array;
  readonly levels: Int32Array;
  readonly shares: Float64Array;
}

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

function guesser<F extends string>(index: LevelIndex<F>): (unknown: readonly F[]) => readonly Guess[] {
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

interface StratumCounts<F extends string> {
  readonly start: number;
  readonly end: number;
  readonly unknown: readonly F[];
  failed: number;
  of: number;
}

/** Pools the observations that have the same levels into strata. */
export function stratify<F extends string>(observations: readonly Observation<F>[]): Strata<F> {
  const index = levelIndex<F>();
  const capacity = observations.reduce((sum, { met }) => sum + met.length, 0);
  const [levels, shares] = [new Int32Array(capacity), new Float64Array(capacity)];
  const strata = new Map<string, StratumCounts<F>>();
  let end = 0;
  const stratumByObservation = observations.map(({ met, unknown = NONE, failed, of }) => {
    const start = end;
    let key = unknown.join();
    for (const exposure of met) {
      const [level, share] = [index.indexOf(exposure), exposure.share ?? 1];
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
    end = start;
    existing.failed += failed;
    existing.of += of;
    return existing;
  });
  const all = [...strata.values()];
  const failingStrata = all.filter(({ failed }) => failed > 0);
  const ordered = [...failingStrata, ...all.filter(({ failed, of }) => failed === 0 && of > 0)];
  const failingIndexes = new Map(failingStrata.map((stratum, place) => [stratum, place]));
  const guess = guesser(index);
  return {
    levels: index.levels,
    size: ordered.length,
    failing: failingStrata.length,
    failed: Float64Array.from(ordered, ({ failed, of }) => failed * requestWeight(of)),
    passed: Float64Array.from(ordered, ({ failed, of }) => (of - failed) * requestWeight(of)),
    of: stratumByObservation.map((stratum) => failingIndexes.get(stratum)),
    met: { starts: Int32Array.from(ordered, ({ start }) => start), ends: Int32Array.from(ordered, (one) => one.end), levels, shares },
    guesses: ordered.map(({ unknown }) => (unknown.length === 0 ? NONE : guess(unknown))),
  };
}
