import { isJsonList, isJsonObject } from '../../model/json-value.js';
import { destinationName, digest } from '../../model/key.js';
import type { Json } from '../../model/test-result.js';
import type { StepCall } from '../step-call.js';

// Adjusts the body of a chat request that a user's test sends: it gets a token limit and a unique prompt.

export type JsonFields = { readonly [field: string]: Json };

/** The limit for a chat that sets none. It is enough for a tool call or a short JSON response. */
const DEFAULT_MAX_TOKENS = 256;
const MARKER_DIGEST_LENGTH = 20;

/** Adds `max_tokens` if it is missing. A `max_completion_tokens` is copied into `max_tokens`, because AISBF nodes drop that field. */
export const withTokenLimit = (fields: JsonFields): JsonFields =>
  'max_tokens' in fields ? fields : { ...fields, max_tokens: fields['max_completion_tokens'] ?? DEFAULT_MAX_TOKENS };

function prependMarker(message: Json, marker: string): Json {
  if (!isJsonObject(message)) return message;
  const { content } = message;
  if (isJsonList(content)) return { ...message, content: [{ type: 'text', text: marker }, ...content] };
  return { ...message, content: `${marker} ${typeof content === 'string' ? content : ''}` };
}

/**
 * Prepends a unique marker to the last user message, or else to the first message. Nodes share a response cache, so without the marker
 * the same chat on a second node would never reach the provider.
 */
export function withUniqueMarker(fields: JsonFields, { ctx, id, to, identity }: StepCall): JsonFields {
  const { messages } = fields;
  if (!isJsonList(messages)) return fields;
  const marker = `aisbf-check ${digest([ctx.seed, id, destinationName(to), identity], MARKER_DIGEST_LENGTH)}:`;
  const lastUserIndex = messages.findLastIndex((message) => isJsonObject(message) && message['role'] === 'user');
  const markedIndex = Math.max(0, lastUserIndex);
  return { ...fields, messages: messages.map((message, index) => (index === markedIndex ? prependMarker(message, marker) : message)) };
}
