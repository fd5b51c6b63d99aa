/** An area of the cluster that the run did not test. */
export interface NotCovered {
  readonly area: string;
  /** The missing key of the cluster file (`redis`) or the missing option (`--allow spends`). If neither would help, this field holds the reason. */
  readonly declare: string;
  /** A line to add to the cluster file, or a command to run. */
  readonly example: string;
  /** Names the setting or option to add, such as `redis:`. It is null if `declare` holds a reason. Older documents lack it. */
  readonly remedy?: string | null;
  /** Identifies the missing setting, because several share a key. Older documents lack it. */
  readonly setting?: string;
  /** Set if nothing tested a declared store or dashboard account. It says why, and what to add. */
  readonly sentence?: string;
}

/** This `area` is reported if the budget was too small to test each route with every identity on every node. */
export const EVERY_IDENTITY = 'every identity on every node';

/** How much of the cluster a run tested. */
export interface Coverage {
  /** The number of checks in which at least one test case passed or failed. */
  readonly evaluated: number;
  /** The total number of checks in the run. */
  readonly of: number;
  readonly notCovered: readonly NotCovered[];
}
