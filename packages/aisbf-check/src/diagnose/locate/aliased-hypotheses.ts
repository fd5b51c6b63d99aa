import type { Hypothesis } from './hypotheses.js';
import type { ShareTable } from './members.js';

/** Returns a deterministic pseudo-random weight in [0, 1) for a stratum. */
function randomWeight(stratum: number, seed: number): number {
  let mixed = Math.imul(stratum + seed, 0x9e3779b1);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return ((mixed ^ (mixed >>> 16)) >>> 0) / 2 ** 32;
}

/** A hypothesis with its fingerprint: 2 random projections of its exposure shares. */
export interface Projected {
  readonly hypothesis: Hypothesis;
  readonly first: number;
  readonly second: number;
  /** The largest exposure share of any of its strata. */
  readonly largest: number;
}

/** Computes 2 weighted means of the random weights. Two hypotheses get equal means only if they have proportional shares of the same strata. */
function project(hypothesis: Hypothesis, weights: readonly Float64Array[], values: readonly number[]): Projected {
  const { strata, shares } = hypothesis.members;
  const [firstWeights, secondWeights] = weights;
  let [sum, first, second, largest] = [0, 0, 0, 0];
  for (let index = 0; index < strata.length; index += 1) {
    const share = values[shares[index] ?? 0] ?? 0;
    sum += share;
    first += share * (firstWeights?.[strata[index] ?? 0] ?? 0);
    second += share * (secondWeights?.[strata[index] ?? 0] ?? 0);
    if (share > largest) largest = share;
  }
  return { hypothesis, first: first / sum, second: second / sum, largest };
}

const ROUNDING_TOLERANCE = 1e-11;

/**
 * Groups the hypotheses that are aliased, which means that no observation can distinguish them. They cover the same strata with
 * proportional shares, so a different failure rate makes up for the proportion. Random projections avoid a pairwise comparison.
 */
export function groupAliasedHypotheses(
  hypotheses: readonly Hypothesis[],
  stratumCount: number,
  shares: ShareTable,
): readonly (readonly Projected[])[] {
  const weights = [1, 2].map((seed) => Float64Array.from({ length: stratumCount }, (_, stratum) => randomWeight(stratum, seed * 0x10001)));
  const classes: Projected[][] = [];
  const projections = hypotheses.map((hypothesis) => project(hypothesis, weights, shares.values));
  for (const projection of projections.toSorted((a, b) => a.first - b.first)) {
    const last = classes.at(-1);
    const [representative] = last ?? [];
    const isSame =
      representative !== undefined &&
      projection.first - representative.first < ROUNDING_TOLERANCE &&
      Math.abs(projection.second - representative.second) < ROUNDING_TOLERANCE;
    if (isSame) last?.push(projection);
    else classes.push([projection]);
  }
  return classes;
}
