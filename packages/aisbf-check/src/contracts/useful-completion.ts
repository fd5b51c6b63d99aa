import { z } from 'zod';
import type { Content } from './schemas.js';

/** A built-in chat asks for at most this many tokens: enough for a short sentence. The number is part of the response cache's key. */
export const MAX_TOKENS = 64;

/** The limit of a chat that only has to complete. Some providers reject a lower one. */
export const BRIEF_MAX_TOKENS = 16;

/** A message may hold these fields in place of text: tool calls, a refusal, the thoughts of a reasoning model, or audio. */
const FIELDS_INSTEAD_OF_TEXT = ['tool_calls', 'function_call', 'refusal', 'reasoning_content', 'reasoning', 'audio'] as const;
const FINISH_REASONS_WITHOUT_TEXT: readonly string[] = ['length', 'max_tokens', 'model_length', 'content_filter'];

const reasoningUsage = z.object({ completion_tokens_details: z.object({ reasoning_tokens: z.number().positive() }) });

/** The message of a whole completion, or the delta of one chunk of a stream. */
interface Message {
  readonly content?: Content;
  readonly [field: string]: unknown;
}

interface Usage {
  readonly completion_tokens?: number | null | undefined;
}

/** Parts that are no text, such as thoughts, are left out. */
export function textOf(content: Content): string {
  if (!Array.isArray(content)) return content ?? '';
  return content.map(({ type, text }) => ((type ?? 'text') === 'text' && typeof text === 'string' ? text : '')).join('');
}

const hasValue = (value: unknown): boolean =>
  value !== undefined && value !== null && value !== '' && !(Array.isArray(value) && value.length === 0);

const hasPartsBesideText = (content: Content): boolean => Array.isArray(content) && content.some(({ type }) => (type ?? 'text') !== 'text');

/**
 * Whether the usage shows that the model spent its tokens on reasoning: it reached the limit, or it reports reasoning tokens.
 * The finish reason cannot show that, because AISBF always reports `stop` for some provider types.
 */
function spentTokensOnThinking(usage: Usage | null | undefined): boolean {
  const tokens = usage?.completion_tokens ?? 0;
  return tokens === BRIEF_MAX_TOKENS || tokens >= MAX_TOKENS || reasoningUsage.safeParse(usage).success;
}

/** A completion is useful if it has text, a tool call, or a stated reason for having neither. A stream is useful if one of its chunks is. */
export function hasUsefulContent(message: Message, finishReason: string | null | undefined, usage: Usage | null | undefined): boolean {
  return (
    textOf(message.content).trim() !== '' ||
    hasPartsBesideText(message.content) ||
    FIELDS_INSTEAD_OF_TEXT.some((field) => hasValue(message[field])) ||
    FINISH_REASONS_WITHOUT_TEXT.includes(finishReason?.toLowerCase() ?? '') ||
    spentTokensOnThinking(usage)
  );
}
