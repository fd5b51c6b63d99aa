import type { Identity } from '../../cluster-file/cluster.js';
import type { ModelRef } from '../../contracts/contract.js';

/** A chat as an identity sends it, wherever it goes. */
export interface Chat {
  readonly identity: Identity;
  readonly model: ModelRef;
  /** See `ChatOptions`. */
  readonly routePrompt?: string;
  readonly stream?: true;
  /** See `ChatHarm`. */
  readonly mayEndEarly?: true;
  /** See `ChatOptions`. */
  readonly lookTwice?: true;
}
