import type { SelectionOptions } from 'aisbf-check/commands';

/** Options of the `watch` command, which probes a cluster repeatedly. */
export interface WatchOptions extends SelectionOptions {
  /** The time from the start of one run to the next, in milliseconds. */
  readonly every: number;
  /** The total time to watch, in milliseconds. */
  readonly for?: number;
  /** Ends each run at the first finding that fails it. */
  readonly first?: true;
}
