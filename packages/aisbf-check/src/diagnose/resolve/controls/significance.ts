import { binomialCoefficient, fisherExactPValue, type Rate } from '../../../patterns/statistics.js';

/** The significance level of the test against a failure rate of 50 %. */
const SIGNIFICANCE_AT_HALF = 0.05;
/** The significance level of the test against the failure rate that was seen. */
const SIGNIFICANCE_AT_SEEN_RATE = 0.15;

/**
 * True if the failures at the suspects, and their absence elsewhere, are more than chance would give.
 * @param choices the number of ways to choose as many suspects, any of which would have looked as special
 */
export function isBeyondChance(inside: Rate, passesElsewhere: number, choices: number): boolean {
  const chanceAtHalf = choices * 2 ** -(passesElsewhere + inside.failed) * binomialCoefficient(inside.of, inside.failed);
  const isUnlikelyAtHalf = Math.min(chanceAtHalf, choices * 2 ** -passesElsewhere) <= SIGNIFICANCE_AT_HALF;
  return isUnlikelyAtHalf && fisherExactPValue(inside, { failed: 0, of: passesElsewhere }) <= SIGNIFICANCE_AT_SEEN_RATE;
}
