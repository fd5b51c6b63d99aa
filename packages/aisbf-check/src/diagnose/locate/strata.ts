import { type LevelIndex, levelIndex } from './level-index.js';
import type { Level, LevelExposure, Observation } from './observation.js';

/**
 * Request counts by stratum. A stratum holds the requests that have the same factor levels (node, route, identity and so on). The first
 * `failingStrata` of them are those with failures, so a loop over failures can stop early.
 */
export interface Strata<F extends string> {
  /** All levels. The other fields refer to a level by its index in this list. */
  readonly levels: readonly Level<F>[];
  readonly size: number;
  readonly failingStrata: number;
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

/** A stratum while its requests are being counted. */
interface Stratum<F extends string> {
  readonly exposures: readonly LevelExposure<F>[];
  readonly unknownFactors: readonly F[];
  failures: number;
  requests: number;
}

/** Observations with the same key belong to one stratum. */
function stratumKey<F extends string>({ met: exposures, unknown = NONE }: Observation<F>, index: LevelIndex<F>): string {
  let key = unknown.join();
  for (const exposure of exposures) {
    const { share = 1 } = exposure;
    key += share === 1 ? ` ${index.indexOf(exposure)}` : ` ${index.indexOf(exposure)}*${share}`;
  }
  return key;
}

/** Returns the stratum of each observation, with the counts of all its observations. */
function assignStrata<F extends string>(observations: readonly Observation<F>[], index: LevelIndex<F>): readonly Stratum<F>[] {
  const byKey = new Map<string, Stratum<F>>();
  const assigned: Stratum<F>[] = [];
  for (const observation of observations) {
    const key = stratumKey(observation, index);
    const stratum = byKey.get(key) ?? { exposures: observation.met, unknownFactors: observation.unknown ?? NONE, failures: 0, requests: 0 };
    stratum.failures += observation.failed;
    stratum.requests += observation.of;
    byKey.set(key, stratum);
    assigned.push(stratum);
  }
  return assigned;
}

function flattenExposures<F extends string>(strata: readonly Stratum<F>[], index: LevelIndex<F>): StratumExposures {
  const exposureCount = strata.reduce((sum, { exposures }) => sum + exposures.length, 0);
  const [starts, ends] = [new Int32Array(strata.length), new Int32Array(strata.length)];
  const [levels, shares] = [new Int32Array(exposureCount), new Float64Array(exposureCount)];
  let offset = 0;
  for (const [position, { exposures }] of strata.entries()) {
    starts[position] = offset;
    for (const exposure of exposures) {
      levels[offset] = index.indexOf(exposure);
      shares[offset] = exposure.share ?? 1;
      offset += 1;
    }
    ends[position] = offset;
  }
  return { starts, ends, levels, shares };
}

export function stratify<F extends string>(observations: readonly Observation<F>[]): Strata<F> {
  const index = levelIndex<F>();
  const assigned = assignStrata(observations, index);
  const strata = [...new Set(assigned)];
  const withFailures = strata.filter(({ failures }) => failures > 0);
  const ordered = [...withFailures, ...strata.filter(({ failures, requests }) => failures === 0 && requests > 0)];
  const positions = new Map(withFailures.map((stratum, position) => [stratum, position]));
  const guess = createGuesser(index);
  return {
    levels: index.levels,
    size: ordered.length,
    failingStrata: withFailures.length,
    failed: Float64Array.from(ordered, ({ failures, requests }) => failures * requestWeight(requests)),
    passed: Float64Array.from(ordered, ({ failures, requests }) => (requests - failures) * requestWeight(requests)),
    stratumByObservation: assigned.map((stratum) => positions.get(stratum)),
    knownLevels: flattenExposures(ordered, index),
    guesses: ordered.map(({ unknownFactors }) => (unknownFactors.length === 0 ? NONE : guess(unknownFactors))),
  };
}
