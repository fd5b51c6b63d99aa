import { binomialCoefficient, fisherExactPValue, type Rate } from '../../../patterns/statistics.js';

/** The significance level of the binomial test, whose null hypothesis is that every request fails with a probability of 50%. */
const BINOMIAL_SIGNIFICANCE_LEVEL = 0.05;
/** The significance level of Fisher's exact test, whose null hypothesis is that the suspects fail no more often than the others. */
const FISHER_SIGNIFICANCE_LEVEL = 0.15;

/**
 * True if chance is unlikely to put all failures at the suspects, and none elsewhere. Two statistical tests must agree.
 * The binomial test guards against small samples. Fisher's exact test guards against a rare failure that happened to hit the suspects.
 * @param atSuspects how many requests involved the suspects (`of`), and how many of those `failed`
 * @param passesElsewhere the number of comparable requests without the suspects, all of which passed
 * @param possibleSuspects in how many ways the suspects could have been picked, such as 3 for 1 of 3 nodes
 * @example
 * isBeyondChance({ failed: 3, of: 3 }, 6, 3); // true
 * isBeyondChance({ failed: 2, of: 2 }, 3, 3); // false: the binomial test gives 9%
 * isBeyondChance({ failed: 1, of: 5 }, 10, 3); // false: Fisher's exact test gives 33%
 */
export function isBeyondChance(atSuspects: Rate, passesElsewhere: number, possibleSuspects: number): boolean {
  const chanceOfPasses = 0.5 ** passesElsewhere;
  // This is an upper bound for the chance of at least that many failures: the ways to pick them, times the chance that those all fail.
  const chanceOfFailures = Math.min(1, binomialCoefficient(atSuspects.of, atSuspects.failed) * 0.5 ** atSuspects.failed);
  // Any other pick of suspects would have looked as special, so the chance is multiplied by their number (Bonferroni correction).
  const binomialPValue = possibleSuspects * chanceOfPasses * chanceOfFailures;
  const fisherPValue = fisherExactPValue(atSuspects, { failed: 0, of: passesElsewhere });
  return binomialPValue <= BINOMIAL_SIGNIFICANCE_LEVEL && fisherPValue <= FISHER_SIGNIFICANCE_LEVEL;
}
