import type { ChatKind } from '../scenarios/chat-result.js';

/** What `shared-cache` says of what a node writes to the response cache, and of what it reads from there. */
export interface SharedCacheKind {
  readonly code:
    | 'cached-in-redis'
    | 'key-elsewhere'
    | 'key-nowhere'
    | 'ttl-missing'
    | 'ttl-too-long'
    | 'ttl-too-short'
    | 'not-served-from-cache'
    | ChatKind['code'];
  readonly data: ChatKind['data'] & {
    /** Of the entry, in seconds; and the most that is accepted. */
    readonly ttl: number;
    readonly max: number;
    /** How long the entries of other nodes live. */
    readonly usual: number;
    /** False: the entry lay under the declared prefix, but by another key than expected. */
    readonly predicted: boolean;
    /** The prefix that the entry was found under instead of the declared one. */
    readonly foundUnder: string;
    readonly expectedPrefix: string;
    /** Whether the release uses that prefix where none is set. */
    readonly isDefault: boolean;
    /** The node whose entry another one was to serve. */
    readonly writer: string;
    /** Of reader and writer, the one that other pairs single out, and what they show. */
    readonly faultyNode: string;
    readonly otherPairs: string;
    /** What the chat came to that should have left an entry. */
    readonly chat: string;
  };
}
