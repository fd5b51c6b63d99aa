import type { PatternName } from '../../../model/pattern-name.js';

export interface RedisHealthKind {
  readonly code: 'writes-refused' | 'keys-vanish' | 'responds-late' | 'connection-lost' | 'not-permitted';
  readonly data: {
    /** Why Redis rejects writes or loses keys, as far as it is known. */
    readonly cause: WriteRefusal | KeyLoss;
    /** The error messages or INFO fields from Redis. */
    readonly words: string;
    /** The number of attempted writes or connections, and how many of them failed. */
    readonly tried: number;
    readonly refused: number;
    /** The number of keys that vanished before they expired, and how soon the first one did. */
    readonly gone: number;
    readonly firstAfterMs: number;
    /** The number of slow replies. */
    readonly late: number;
    /** The pattern of the delay: constantly slow, or with pauses. */
    readonly delay: PatternName;
    /** The number of all replies, and their longest and median duration. */
    readonly replies: number;
    readonly longestMs: number;
    readonly medianMs: number;
    /** The median duration of the requests that need no Redis and completed during a slow reply. */
    readonly othersMs: number;
    /** The median duration of chats. */
    readonly chatsMs: {
      /** Covers the chats that overlapped a slow reply. */
      readonly met: number;
      /** Covers all other chats. */
      readonly others: number;
    };
    /** How long Redis was watched. */
    readonly forMs: number;
    /** Commands that the account in `redis.url` may not send. */
    readonly denied: readonly string[];
  };
}

/** Why Redis rejects writes. `cluster` means that it runs in cluster mode. */
export type WriteRefusal = 'full' | 'read-only' | 'cannot-save' | 'cluster' | 'unknown';
/** Why keys vanished. `emptied` means that the database was flushed. */
export type KeyLoss = 'evicted' | 'emptied' | 'restarted' | 'deleted';
