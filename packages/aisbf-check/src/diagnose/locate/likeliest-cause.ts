import { FAILURE_RATES, NOISE_RATES } from './assumptions.js';
import type { Model } from './models.js';
import type { Partition } from './patterns.js';
import type { HypothesisGroup } from './suspects.js';

/**
 * Returns a lookup from a stratum (requests with the same factor levels) to the suspect of the model that most likely caused its
 * failures. The lookup returns undefined if background noise is the more likely cause.
 *
 * The partition must be the one by all suspects of the model.
 */
export function likeliestCauseByStratum(
  { noise, rates, suspects }: Model,
  { of, patterns }: Partition,
): (stratum: number) => HypothesisGroup | undefined {
  const byPattern = Array.from({ length: patterns.count }, (_, pattern) => {
    let [likeliest, highestChance]: [HypothesisGroup | undefined, number] = [undefined, NOISE_RATES[noise] ?? 0];
    suspects.forEach((suspect, index) => {
      const chance = (FAILURE_RATES[rates[index] ?? 0] ?? 0) * (patterns.shares[pattern * patterns.suspects + index] ?? 0);
      if (chance > highestChance) [likeliest, highestChance] = [suspect, chance];
    });
    return likeliest;
  });
  return (stratum) => byPattern[of[stratum] ?? 0];
}
