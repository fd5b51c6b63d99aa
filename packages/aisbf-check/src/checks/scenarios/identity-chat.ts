import type { Identity } from '../../cluster-file/cluster.js';
import type { ModelRef } from '../../contracts/contract.js';

/** Describes a chat independently of its destination: which identity requests which model. */
export interface Chat {
  readonly identity: Identity;
  readonly model: ModelRef;
  /** The route's `expect.prompt`, which replaces the default prompt. */
  readonly routePrompt?: string;
  readonly stream?: true;
  /** The release may drop the end of this stream, so a missing end is not a failure. */
  readonly mayEndEarly?: true;
  /** Repeats the chat once if its response exceeds the latency limit of its routes. */
  readonly lookTwice?: true;
}
