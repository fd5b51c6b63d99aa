/**
 * Returns the value that `share` of the values are below, or 0 for an empty list. `share` must be less than 1, and 0.5 gives the median.
 * It is always one of the values, so that a duration in a report is one that was measured.
 *
 * @example For 10, 20, 30 and 40, the share 0.5 gives 30, and not 25.
 */
export const quantile = (values: readonly number[], share: number): number =>
  values.toSorted((a, b) => a - b)[Math.floor(share * values.length)] ?? 0;
