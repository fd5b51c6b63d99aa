import type { Identity } from '../../../cluster-file/cluster.js';
import type { EndpointClass } from '../../../contracts/access.js';

export interface AuthMatrixKind {
  /** `let-in` means that a node accepted a caller that it must reject. `tier-blocked` means that it fails on the user's account tier. */
  readonly code: 'let-in' | 'tier-blocked' | 'internal-error';
  readonly data: {
    readonly endpoint: EndpointClass;
    readonly kind: Identity['kind'];
    /** The rejection that the contract prescribes, or `let in` if the caller should be accepted. */
    readonly wanted: string;
    /** The user's account tier, which makes this release fail. */
    readonly tier: string;
  };
}
