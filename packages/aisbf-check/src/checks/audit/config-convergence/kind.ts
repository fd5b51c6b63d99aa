import type { ChangeKind } from './changes.js';

/** The result codes and data of the `config-convergence` check, which tests that a dashboard change reaches every node. */
export interface ConfigConvergenceKind {
  readonly code: ChangeKind['code'];
  readonly data: ChangeKind['data'] & {
    /** The node on whose dashboard the change was saved. */
    readonly savedOn: string;
    /** False if the node confirmed the change but the declared database does not show it. */
    readonly stored: boolean;
  };
}
