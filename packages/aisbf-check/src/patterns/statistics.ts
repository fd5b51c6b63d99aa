/** A failure rate: `failed` out of `of` requests. */
export interface Rate {
  readonly failed: number;
  readonly of: number;
}

export function binomialCoefficient(n: number, k: number): number {
  let ways = 1;
  for (let i = 1; i <= Math.min(k, n - k); i += 1) ways = (ways * (n - i + 1)) / i;
  return k < 0 || k > n ? 0 : ways;
}

/**
 * Returns the probability of at least this many failures in `group`, if it fails no more often than `control` (Fisher's exact test, one-sided).
 */
export function fisherExactPValue(group: Rate, control: Rate): number {
  const total = group.of + control.of;
  const failed = group.failed + control.failed;
  const ways = binomialCoefficient(total, failed);
  let tail = 0;
  for (let failedInGroup = group.failed; failedInGroup <= Math.min(failed, group.of); failedInGroup += 1)
    tail += (binomialCoefficient(group.of, failedInGroup) * binomialCoefficient(control.of, failed - failedInGroup)) / ways;
  return Math.min(1, tail);
}

/** Returns the natural logarithm of n choose k. */
export function logChoose(n: number, k: number): number {
  if (k < 0 || k > n) return Number.NEGATIVE_INFINITY;
  let sum = 0;
  for (let i = 1; i <= Math.min(k, n - k); i++) sum += Math.log(n - i + 1) - Math.log(i);
  return sum;
}

/** A result counts as a pattern if chance alone would produce it with a lower probability than this. */
export const SIGNIFICANCE_LEVEL = 0.01;
