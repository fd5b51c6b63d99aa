import type { SelectionOptions } from 'aisbf-check/commands';

export interface WatchOptions extends SelectionOptions {
  /** The time from the start of one run to the next, in milliseconds. */
  readonly every: number;
  /** The total time to watch, in milliseconds. */
  readonly for?: number;
  readonly first?: true;
}
