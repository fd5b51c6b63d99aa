/** Returns log(sum(exp(x))) without overflow or underflow. */
export function logSumExp(logs: ArrayLike<number>): number {
  let max = Number.NEGATIVE_INFINITY;
  for (let at = 0; at < logs.length; at += 1) max = Math.max(max, logs[at] ?? 0);
  if (max === Number.NEGATIVE_INFINITY) return max;
  let sum = 0;
  for (let at = 0; at < logs.length; at += 1) sum += Math.exp((logs[at] ?? 0) - max);
  return max + Math.log(sum);
}

/** Returns the logarithm of the binomial coefficient "`total` choose `size`". */
export function logBinomial(total: number, size: number): number {
  let sum = 0;
  for (let at = 0; at < size; at += 1) sum += Math.log((total - at) / (at + 1));
  return sum;
}
