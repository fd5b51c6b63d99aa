import type { Hypothesis } from './hypotheses.js';
import type { ShareTable } from './members.js';

/** Returns a deterministic pseudo-random weight in [0, 1) for a stratum. */
function randomWeight(stratum: number, seed: number): number {
  // This is an integer hash. Its constants only mix the bits.
  let mixed = Math.imul(stratum + seed, 0x9e3779b1);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return ((mixed ^ (mixed >>> 16)) >>> 0) / 2 ** 32;
}

/** A hypothesis with a fingerprint of its shares. The fingerprint consists of 2 independent random projections, `first` and `second`. */
export interface Projected {
  readonly hypothesis: Hypothesis;
  readonly first: number;
  readonly second: number;
  /** The largest exposure share of any of its strata. */
  readonly largest: number;
}

/** Computes the fingerprint. Each projection is a weighted mean of random numbers, so hypotheses with proportional shares get the same one. */
function project(hypothesis: Hypothesis, weights: readonly Float64Array[], shareValues: readonly number[]): Projected {
  const { strata, shares } = hypothesis.members;
  const [firstWeights, secondWeights] = weights;
  let shareSum = 0;
  let first = 0;
  let second = 0;
  let largest = 0;
  for (let index = 0; index < strata.length; index += 1) {
    const stratum = strata[index] ?? 0;
    const shareIndex = shares[index] ?? 0;
    const share = shareValues[shareIndex] ?? 0;
    shareSum += share;
    first += share * (firstWeights?.[stratum] ?? 0);
    second += share * (secondWeights?.[stratum] ?? 0);
    if (share > largest) largest = share;
  }
  return { hypothesis, first: first / shareSum, second: second / shareSum, largest };
}

const SEEDS = [0x10001, 0x20002];

const ROUNDING_TOLERANCE = 1e-11;

/**
 * Groups the "aliased" hypotheses, which no observation can distinguish. Aliased hypotheses cover the same strata with proportional shares.
 * For example, a share of 0.5 with a failure rate of 0.8 looks like a share of 1 with a rate of 0.4. Fingerprints avoid comparing every pair.
 */
export function groupAliasedHypotheses(
  hypotheses: readonly Hypothesis[],
  stratumCount: number,
  shares: ShareTable,
): readonly (readonly Projected[])[] {
  const weights = SEEDS.map((seed) => Float64Array.from({ length: stratumCount }, (_, stratum) => randomWeight(stratum, seed)));
  const groups: Projected[][] = [];
  const projections = hypotheses.map((hypothesis) => project(hypothesis, weights, shares.values));
  // After sorting, equal fingerprints are adjacent.
  for (const projection of projections.toSorted((a, b) => a.first - b.first)) {
    const currentGroup = groups.at(-1);
    const [representative] = currentGroup ?? [];
    const isSame =
      representative !== undefined &&
      projection.first - representative.first < ROUNDING_TOLERANCE &&
      Math.abs(projection.second - representative.second) < ROUNDING_TOLERANCE;
    if (isSame) currentGroup?.push(projection);
    else groups.push([projection]);
  }
  return groups;
}
