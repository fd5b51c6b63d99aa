import type { Identity } from '../../cluster-file/cluster.js';

/** What `identities` says of a caller on a node, or of an identity in the database. */
export interface IdentitiesKind {
  readonly code: 'let-in' | 'token-required' | 'of-neighbour' | 'row-differs' | 'user-deactivated';
  readonly data: {
    /** Of the declared identity. */
    readonly kind: Identity['kind'];
    /** The neighbour whose node it is. */
    readonly environment: string;
    /** Username of the user whose token it is, as the database says. */
    readonly owner: string;
    /** False: the token is revoked, or its user is disabled. */
    readonly active: boolean;
    /** What differs between the database and the cluster file, and how. */
    readonly property: 'username' | 'role' | 'scope';
    readonly declared: string;
    readonly found: string;
  };
}
