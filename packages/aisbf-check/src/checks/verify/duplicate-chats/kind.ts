import type { ChatKind } from '../../../engine/chat/judge-chat.js';

export interface DuplicateChatsKind {
  readonly code: 'executed-twice' | ChatKind['code'];
  readonly data: ChatKind['data'] & {
    /** The number of usage rows that each chat through the balancer left. */
    readonly rows: readonly number[];
    /** The number of usage rows that a direct chat left. */
    readonly rowsDirect: number;
    /** How long the first chat took. */
    readonly ms: number;
    /** How long the response was in the response cache before it arrived. */
    readonly cachedMs: number;
  };
}
