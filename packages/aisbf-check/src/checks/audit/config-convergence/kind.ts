import type { ChangeKind } from './changes.js';

export interface ConfigConvergenceKind {
  readonly code: ChangeKind['code'];
  readonly data: ChangeKind['data'] & {
    /** The node on whose dashboard the change was saved. */
    readonly savedOn: string;
    /** False if the node confirmed the change but the declared database does not show it. */
    readonly stored: boolean;
  };
}
