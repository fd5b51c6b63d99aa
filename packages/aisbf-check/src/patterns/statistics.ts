// A p-value is the probability that chance alone gives a result at least as extreme as the one that was seen. Lower is more convincing.

/** A failure rate: `failed` out of `of` requests. */
export interface Rate {
  readonly failed: number;
  readonly of: number;
}

/** Failures count as a pattern only if the p-value of that pattern is at most this. */
export const SIGNIFICANCE_LEVEL = 0.01;

/** Returns "n choose k": the number of ways to choose k of n items. For example, 5 choose 2 is 10. */
export function binomialCoefficient(n: number, k: number): number {
  if (k < 0 || k > n) return 0;
  let ways = 1;
  for (let i = 1; i <= Math.min(k, n - k); i += 1) ways = (ways * (n - i + 1)) / i;
  return ways;
}

/** Returns the natural logarithm of "n choose k". The number itself can overflow for a run of more than 1,000 requests. */
export function logChoose(n: number, k: number): number {
  if (k < 0 || k > n) return Number.NEGATIVE_INFINITY;
  let sum = 0;
  for (let i = 1; i <= Math.min(k, n - k); i++) sum += Math.log(n - i + 1) - Math.log(i);
  return sum;
}

/**
 * Tests whether `group` fails more often than `control`, by the one-sided form of Fisher's exact test.
 * If both fail equally often, every way to spread the failures over all requests is equally likely. The p-value is the share of those ways
 * that put at least as many failures into `group` as it had.
 *
 * @example 3 of 4 against 1 of 4: there are 70 ways to spread 4 failures over 8 requests, and 17 put 3 or 4 into the group. So p = 17/70.
 */
export function fisherExactPValue(group: Rate, control: Rate): number {
  const totalFailed = group.failed + control.failed;
  const allWays = binomialCoefficient(group.of + control.of, totalFailed);
  const maxInGroup = Math.min(totalFailed, group.of);
  let pValue = 0;
  for (let inGroup = group.failed; inGroup <= maxInGroup; inGroup += 1) {
    const ways = binomialCoefficient(group.of, inGroup) * binomialCoefficient(control.of, totalFailed - inGroup);
    pValue += ways / allWays;
  }
  // Rounding errors can push the sum slightly above 1.
  return Math.min(1, pValue);
}
