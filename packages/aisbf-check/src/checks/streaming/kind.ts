import type { ChatKind } from '../scenarios/chat-result.js';

/** The result codes and data of the check `streaming`. */
export interface StreamingKind {
  readonly code: 'buffered' | 'not-declared' | ChatKind['code'];
  readonly data: ChatKind['data'] & {
    /** The result code of the chat, if no stream could be judged. */
    readonly chat: string;
    /** The parts of the stream that are missing or out of order. */
    readonly defects: readonly string[];
    /** The number of streams that completed. */
    readonly tries: number;
    /** The longest stream's number of chunks, time to the first chunk, time from first to last chunk, and longest gap. */
    readonly pieces: number;
    readonly firstMs: number;
    readonly spreadMs: number;
    readonly maxGapMs: number;
    /** The `spreadMs` of the same stream on other nodes or, for the balancer, directly from the nodes. */
    readonly elsewhereMs: number;
  };
}
