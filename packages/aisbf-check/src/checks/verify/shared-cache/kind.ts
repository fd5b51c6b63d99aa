import type { ChatKind } from '../../../engine/chat/chat-result.js';
import type { TestResult } from '../../../model/test-result.js';

/** The codes and the data that a result of the check `shared-cache` may have. */
export interface SharedCacheKind {
  readonly code:
    | 'cached-in-redis'
    | 'key-elsewhere'
    | 'key-nowhere'
    | 'ttl-missing'
    | 'ttl-too-long'
    | 'ttl-too-short'
    | 'not-served-from-cache'
    | 'outdated-answer'
    | ChatKind['code'];
  readonly data: ChatKind['data'] & {
    /** The TTL of the cache entry and the highest accepted TTL, in seconds. */
    readonly ttl: number;
    readonly max: number;
    /** The TTL of the other nodes' entries. */
    readonly usual: number;
    /** False if the entry was under the declared prefix, but not under the expected key. */
    readonly predicted: boolean;
    /** The `max_tokens` that the node added from its own files. */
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
    /** The spec that a cached response fails, and the age of that response. */
    readonly spec: string;
    readonly ageMs: number;
    /** The result code of the chat, if it did not complete. */
    readonly chat: string;
  };
}

export type CacheResult = TestResult<SharedCacheKind>;
