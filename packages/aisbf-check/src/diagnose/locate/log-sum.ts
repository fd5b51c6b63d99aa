/** Returns log(sum(exp(x))) without overflow or underflow. */
export function logSumExp(logs: ArrayLike<number>): number {
  let max = Number.NEGATIVE_INFINITY;
  for (let index = 0; index < logs.length; index += 1) max = Math.max(max, logs[index] ?? 0);
  if (max === Number.NEGATIVE_INFINITY) return max;
  let sum = 0;
  for (let index = 0; index < logs.length; index += 1) sum += Math.exp((logs[index] ?? 0) - max);
  return max + Math.log(sum);
}

/** Returns the logarithm of the binomial coefficient "`total` choose `size`". */
export function logBinomial(total: number, size: number): number {
  let sum = 0;
  for (let index = 0; index < size; index += 1) sum += Math.log((total - index) / (index + 1));
  return sum;
}
