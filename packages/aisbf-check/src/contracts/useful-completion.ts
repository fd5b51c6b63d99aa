import { z } from 'zod';
import type { Content } from './schemas.js';

/** Older versions added these limits to built-in chats and to those of specs. The probe keys of their records depend on them. */
export const LEGACY_MAX_TOKENS = { usual: 64, brief: 16, spec: 256 } as const;

/** A message may hold these fields in place of text: tool calls, a refusal, the thoughts of a reasoning model, or audio. */
const FIELDS_INSTEAD_OF_TEXT = ['tool_calls', 'function_call', 'refusal', 'reasoning_content', 'reasoning', 'audio'] as const;
export const FINISH_REASONS_AT_LIMIT: readonly string[] = ['length', 'max_tokens', 'model_length'];
const FINISH_REASONS_WITHOUT_TEXT: readonly string[] = [...FINISH_REASONS_AT_LIMIT, 'content_filter'];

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
 * Whether the usage shows that the model spent its tokens on reasoning: it reached a usual limit, or it reports reasoning tokens.
 * The finish reason cannot show that, because AISBF always reports `stop` for some provider types.
 */
function spentTokensOnThinking(usage: Usage | null | undefined): boolean {
  const tokens = usage?.completion_tokens ?? 0;
  return tokens === LEGACY_MAX_TOKENS.brief || tokens >= LEGACY_MAX_TOKENS.usual || reasoningUsage.safeParse(usage).success;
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
