import type { Identity } from '../../cluster-file/cluster.js';
import type { ModelRef } from '../../contracts/contract.js';
import { modelName } from '../probes/chat.js';

export interface Chat {
  readonly identity: Identity;
  readonly model: ModelRef;
  /** The prompt that the route declares in the cluster file (`expect.prompt`). It replaces the default prompt. */
  readonly routePrompt?: string;
  /** Gives the chat another prompt than its equals. */
  readonly nth?: string;
  readonly stream?: true;
  /** The AISBF release under test is known to drop the end of this stream, so a missing end is not a failure. */
  readonly mayEndEarly?: true;
  /** If set, the chat is repeated once when its response is slower than the latency limit that the cluster file declares. */
  readonly lookTwice?: true;
}

/** Returns a name that is equal for chats with the same providers. All identities share a global route, but each user's routes are separate. */
export function providerGroupNameOf({ identity, model }: Pick<Chat, 'identity' | 'model'>): string {
  const ownerPrefix = model.kind.startsWith('user-') ? `${identity.username ?? identity.id}'s ` : '';
  return `${ownerPrefix}${modelName(model)}`;
}
