/** An area of the cluster that the run did not test. */
export interface NotCovered {
  readonly area: string;
  /** The cluster file key or the option that would enable the test. If there is none, this is the reason why it could not be tested. */
  readonly declare: string;
  /** A line to add to the cluster file, or a command to run. */
  readonly example: string;
}

/** The `area` that is reported when, to fit the budget, each route was tested with only some identities (API tokens) on each node. */
export const EVERY_IDENTITY = 'every identity on every node';

/** How much of the cluster a run tested. */
export interface Coverage {
  /** The number of checks in which at least one test case passed or failed. */
  readonly evaluated: number;
  /** The total number of checks in the run. */
  readonly of: number;
  readonly notCovered: readonly NotCovered[];
}
