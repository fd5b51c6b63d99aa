/**
 * The strata (sets of requests with the same factor levels) that are exposed to a suspected cause, in ascending order. `shares` holds, for
 * each of them, the index of its exposure probability in {@link ShareTable.values}.
 */
export interface Members {
  readonly strata: Int32Array;
  readonly shares: Uint16Array;
  /** The number of strata that have failures. They come first. */
  readonly failing: number;
}

/** Interns exposure shares: the probabilities that a request was exposed to a cause. Few are distinct, so sums can be kept for each value. */
export interface ShareTable {
  readonly values: readonly number[];
  indexOf(share: number): number;
}

export function shareTable(): ShareTable {
  const values: number[] = [];
  const indexes = new Map<number, number>();
  return {
    values,
    indexOf: (share) => {
      // Rounding hides the floating-point error between products of the same numbers in a different order.
      const rounded = Math.fround(share);
      const index = indexes.get(rounded) ?? values.length;
      if (index === values.length) {
        indexes.set(rounded, index);
        values.push(share);
      }
      return index;
    },
  };
}
