import type { Identity } from '../../../cluster-file/cluster.js';

export interface IdentitiesKind {
  /** `let-in`: a node accepted a caller that it must reject. `of-neighbour`: a node belongs to another environment, such as staging. */
  readonly code: 'let-in' | 'token-required' | 'of-neighbour' | 'row-differs' | 'user-deactivated';
  readonly data: {
    readonly kind: Identity['kind'];
    /** The neighbouring environment that the node belongs to. */
    readonly environment: string;
    /** The username of the token's owner according to the database. */
    readonly owner: string;
    /** False if the token is revoked or its user is disabled. */
    readonly active: boolean;
    /** The property that differs, with its value in the cluster file (`declared`) and in the database (`found`). */
    readonly property: 'username' | 'role' | 'scope';
    readonly declared: string;
    readonly found: string;
  };
}
