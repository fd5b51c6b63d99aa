/** A node splits a prompt that exceeds `max_request_tokens`, and joins the answers. The fake sends it whole, with the same outcome. */
import { isList, type Json, jsonProperty, stringOrEmpty } from '../json.js';
import type { ProviderHandler } from '../provider-handler.js';
import { type ChatRequest, type ChatResponse, estimateTokens, unixNow } from './chat-types.js';

/** The splitter reserves 200 tokens for the answer, and lets parts overlap by 100. */
const MAX_UNUSABLE_LIMIT = 300;

export const exceeds = ({ messages }: ChatRequest, limit: number): boolean => limit !== 0 && estimateTokens(messages) > limit;

/** The splitter replaces half a character, so a long prompt does not fail because of one. */
const wellFormed = (messages: readonly Json[]): readonly Json[] =>
  JSON.parse(JSON.stringify(messages), (_key, value: Json) => (typeof value === 'string' ? value.toWellFormed() : value));

/** @param limit the `max_request_tokens` that applies, or 0 */
export async function chatWithinLimit(provider: ProviderHandler, request: ChatRequest, limit: number): Promise<ChatResponse> {
  if (!exceeds(request, limit)) return provider.chat(request);
  if (limit <= MAX_UNUSABLE_LIMIT) throw new Error('chunk_size must be larger than chunk_overlap');
  const { kind, body } = await provider.chat({ ...request, messages: wellFormed(request.messages), stream: false });
  // The release reads only the completions that it built itself, so the answer of a provider's SDK is lost.
  const [choice] = kind === 'dict' && isList(body['choices']) ? body['choices'] : [];
  const content = stringOrEmpty(jsonProperty(jsonProperty(choice, 'message'), 'content'));
  return {
    kind: 'dict',
    body: {
      id: `chunked-${provider.id}-${request.model}-${unixNow()}`,
      object: 'chat.completion',
      created: unixNow(),
      model: request.model,
      choices: [{ index: 0, message: { role: 'assistant', content }, finish_reason: 'stop' }],
      usage: kind === 'dict' ? body['usage'] : { prompt_tokens: 0, completion_tokens: 0, total_tokens: 0 },
      aisbf_chunked: true,
    },
  };
}

/** A rotation takes the joined completion for a stream, so the client gets no text. */
export async function* streamOfLongPrompt(provider: ProviderHandler, request: ChatRequest, limit: number): AsyncGenerator<string> {
  await chatWithinLimit(provider, request, limit);
  yield '';
  throw new TypeError("'async for' requires an object with __aiter__ method, got dict");
}
