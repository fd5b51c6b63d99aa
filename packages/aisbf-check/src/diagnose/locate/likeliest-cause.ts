import { FAILURE_RATES, NOISE_RATES } from './assumptions.js';
import type { Model } from './models.js';
import type { Partition } from './patterns.js';
import type { HypothesisGroup } from './suspects.js';

/**
 * Decides which suspect (possible cause) of a fitted model most likely caused the failures in each stratum. A stratum is a set of requests
 * with the same node, route and so on. The returned lookup gives undefined if random background failures (noise) are more likely.
 *
 * The partition must come from the same model. It pools the strata into "patterns" that have the same exposure to each suspect.
 */
export function likeliestCauseByStratum(
  { noise: noiseIndex, rates: rateIndexes, suspects }: Model,
  { of: patternByStratum, patterns }: Partition,
): (stratum: number) => HypothesisGroup | undefined {
  const causeByPattern = Array.from({ length: patterns.count }, (_, pattern) => {
    let likeliest: HypothesisGroup | undefined;
    let highestChance: number = NOISE_RATES[noiseIndex] ?? 0;
    for (const [index, suspect] of suspects.entries()) {
      const failureRate = FAILURE_RATES[rateIndexes[index] ?? 0] ?? 0;
      // `shares` is a flat matrix of exposure probabilities, with a row for each pattern and a column for each suspect.
      const exposure = patterns.shares[pattern * patterns.suspects + index] ?? 0;
      const chance = failureRate * exposure;
      if (chance > highestChance) {
        likeliest = suspect;
        highestChance = chance;
      }
    }
    return likeliest;
  });
  return (stratum) => causeByPattern[patternByStratum[stratum] ?? 0];
}
