import { FAILURE_RATES, NOISE_RATES } from './assumptions.js';
import type { Model } from './models.js';
import type { Partition } from './patterns.js';
import type { HypothesisGroup } from './suspects.js';

/** The partition must come from the same model. The lookup gives undefined where noise is more likely than any suspect. */
export function likeliestCauseByStratum(
  { noise, rates, suspects }: Model,
  { patternByStratum, patterns }: Partition,
): (stratum: number) => HypothesisGroup | undefined {
  const causeByPattern = Array.from({ length: patterns.count }, (_, pattern) => {
    let likeliest: HypothesisGroup | undefined;
    let highestChance: number = NOISE_RATES[noise] ?? 0;
    for (const [index, suspect] of suspects.entries()) {
      const failureRate = FAILURE_RATES[rates[index] ?? 0] ?? 0;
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
