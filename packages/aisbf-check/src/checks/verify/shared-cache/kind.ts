import type { ChatKind } from '../../../engine/chat/judge-chat.js';
import type { TestResult } from '../../../model/test-result.js';

/**
 * The codes and the data that a result of the check `shared-cache` may have. Its write test sends a chat through a node and looks for the
 * cached response (the entry) in Redis. Its read test repeats that chat through another node. A result has only some of the data fields.
 */
export interface SharedCacheKind {
  readonly code:
    | 'cached-in-redis' // The entry is in Redis, although the cluster file declares the cache to be in MySQL.
    | 'key-elsewhere' // The entry is in Redis, but under another prefix.
    | 'key-nowhere' // The entry is not in the declared Redis.
    | 'ttl-missing'
    | 'ttl-too-long'
    | 'ttl-too-short'
    | 'not-served-from-cache'
    | 'outdated-answer' // A cached response fails a spec, which is a test that the user wrote.
    | ChatKind['code'];
  readonly data: ChatKind['data'] & {
    /** The TTL of the cache entry and the highest accepted TTL, in seconds. */
    readonly ttl: number;
    readonly max: number;
    /** The TTL of the other nodes' entries. */
    readonly usual: number;
    /** False if the entry was under the declared prefix, but not under the expected key. */
    readonly predicted: boolean;
    /** The default `max_tokens` that the node's configuration added to the chat, and so to the key. */
    readonly defaultMaxTokens: number;
    /** The prefix that the entry was found under instead of the declared one. */
    readonly foundUnder: string;
    readonly expectedPrefix: string;
    /** Whether `foundUnder` is the default prefix of the release. */
    readonly isDefault: boolean;
    /** The node that wrote the entry which this node should serve. */
    readonly writer: string;
    /** The node that caused a cache miss. */
    readonly faultyNode: string;
    /** The evidence against `faultyNode`, as a sentence: for example, "aisbf-2 serves an entry written by aisbf-1". */
    readonly otherPairs: string;
    /** The spec that a cached response fails, and the age of that response if it has a `created` time. */
    readonly spec: string;
    readonly ageMs: number;
    /** The result code of the chat, if it did not complete. */
    readonly chat: string;
  };
}

export type CacheResult = TestResult<SharedCacheKind>;
