import type { SelectionOptions } from 'aisbf-check/commands';

/** Options of `watch`. `every` and `for` are in milliseconds. */
export interface WatchOptions extends SelectionOptions {
  readonly every: number;
  readonly for?: number;
  readonly first?: true;
}
