/** The strata that are exposed to a suspected cause of failures. */
export interface ExposedStrata {
  /** The indexes of the exposed strata, in ascending order. */
  readonly strata: Int32Array;
  /** For each entry of `strata`, the probability of exposure (its "share"), as an index in {@link ShareTable.values}. */
  readonly shares: Uint16Array;
  /** The number of strata that have failures. They come first. */
  readonly failingStrata: number;
}

/** Stores each distinct share once. A run has few distinct shares, so callers can add up their counts by share and then compute less. */
export interface ShareTable {
  readonly values: readonly number[];
  /** Returns the index of a share in `values`. A new share is added first. */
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
