import type { ChatKind } from '../../../engine/chat/judge-chat.js';

export interface StreamingKind {
  readonly code: 'buffered' | 'not-declared' | ChatKind['code'];
  readonly data: ChatKind['data'] & {
    /** The result code of the chat, if no stream could be judged. */
    readonly chat: string;
    /** The parts of the stream that are missing or out of order. */
    readonly defects: readonly string[];
    /** The number of streams that completed. */
    readonly tries: number;
    /** The number of chunks. This field and the next 3 describe the longest stream. */
    readonly pieces: number;
    /** The time until the first chunk. */
    readonly firstMs: number;
    /** The time from the first chunk to the last. */
    readonly spreadMs: number;
    /** The longest wait between two chunks. */
    readonly maxGapMs: number;
    /** The `spreadMs` that this stream was compared with. It was measured on the other nodes, or on any node if the balancer is tested. */
    readonly elsewhereMs: number;
    /** The compression that holds the stream back. `elsewhereMs` was then measured on the same path without it. */
    readonly encoding: string;
  };
}
