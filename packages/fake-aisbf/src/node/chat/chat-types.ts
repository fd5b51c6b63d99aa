import type { Json, JsonObject } from '../json.js';

/** The fields of a chat request that are passed on to providers. All others are dropped. */
export interface ChatRequest {
  /** Absent only in an internal request: the prompt with which an autoselect route lets a model choose where a chat goes. */
  readonly model?: string;
  readonly messages: readonly Json[];
  readonly temperature?: number | null;
  readonly maxTokens?: number | null | undefined;
  readonly stream: boolean;
  readonly tools?: Json | undefined;
  readonly toolChoice?: Json | undefined;
}

/** The sender of a request. Both ids are null for a global token, and when authentication is disabled. */
export interface Caller {
  readonly userId: number | null;
  readonly tokenId: number | null;
}

/** A completion that AISBF built itself (a Python `dict`), or that a provider's SDK returned (an `object`). */
export interface ChatResponse {
  readonly kind: 'dict' | 'object';
  readonly body: JsonObject;
  /** True if a chat for one named provider really called that provider, and was no cache hit. Such responses have `Vary: Cookie`. */
  readonly executed?: boolean;
}

/**
 * The result of a chat: a completion, an HTTP error (`failed`) or a stream. The fake keeps `dict` and `object` completions apart because
 * real AISBF does: its failover headers, usage rows and autoselect routes work only with `dict`.
 */
export type ChatResult =
  | ChatResponse
  | { readonly kind: 'failed'; readonly status: number; readonly body: JsonObject }
  | {
      readonly kind: 'stream';
      readonly status: number;
      readonly chunks: AsyncIterable<string>;
      readonly headers?: Readonly<Record<string, string>>;
      /** All of a rotation's providers failed. */
      readonly error?: boolean;
    };

export const unixNow = (): number => Math.floor(Date.now() / 1000);

/** Approximates the release's tokenizer with 1 token per 4 characters. */
export function estimateTokens(messages: readonly Json[]): number {
  return Math.max(1, Math.ceil(JSON.stringify(messages).length / 4));
}
