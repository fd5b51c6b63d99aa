import { LEGACY_MAX_TOKENS } from '../../contracts/useful-completion.js';
import type { CheckContext } from '../../engine/check.js';
import { cacheMarker, MARKER_IN_JSON, MARKER_LENGTH, saltedSeed } from '../../model/cache-marker.js';
import { isJsonList, isJsonObject } from '../../model/json-value.js';
import { destinationName } from '../../model/key.js';
import type { Json } from '../../model/test-result.js';
import { quote } from '../expect/values.js';
import type { StepCall } from '../step-call.js';

export type JsonFields = { readonly [field: string]: Json };

/** Adds the limit of the cluster file, if it sets one, to a chat without `max_tokens`. Nodes drop every other field that sets a limit. */
export function withTokenLimit(fields: JsonFields, { cluster, legacyChats }: CheckContext): JsonFields {
  if (fields['max_tokens'] != null) return fields;
  if (legacyChats !== undefined) return { max_tokens: fields['max_completion_tokens'] ?? LEGACY_MAX_TOKENS.spec, ...fields };
  const limit = cluster.limits.maxAnswerTokens;
  return limit === undefined ? fields : { ...fields, max_tokens: limit };
}

function lastTextOf(content: Json | undefined): string {
  if (typeof content === 'string') return content;
  if (isJsonList(content)) return content.map(lastTextOf).findLast(Boolean) ?? '';
  return isJsonObject(content) && content['type'] === 'text' ? lastTextOf(content['text']) : '';
}

function withSuffix(content: Json | undefined, suffix: string): Json {
  if (isJsonObject(content)) return { ...content, text: withSuffix(content['text'], suffix) };
  if (!isJsonList(content)) return lastTextOf(content) + suffix;
  const index = content.findLastIndex((part) => lastTextOf(part) !== '');
  // Some providers reject a part that is only white space.
  return index === -1 ? [...content, { type: 'text', text: `.${suffix}` }] : content.with(index, withSuffix(content[index], suffix));
}

/** Anthropic rejects a text that is only white space, and white space at the end of an answer that the model is to continue. */
const acceptsMarker = ({ role, content }: JsonFields): boolean =>
  role !== 'assistant' && (isJsonList(content) || lastTextOf(content).trim() !== '');

const messageToMark = (messages: readonly JsonFields[]): JsonFields | undefined =>
  messages.findLast(({ role }) => role === 'user') ?? messages[0];

/** Nodes share a response cache, so without the marker the same chat on a second node would never reach the provider. Streams are not cached. */
export function withUniqueMarker(fields: JsonFields, { ctx, spec, id, to, identity }: StepCall): JsonFields {
  const { messages, stream } = fields;
  if (!isJsonList(messages) || stream === true || spec.isUnmarked) return fields;
  const message = messageToMark(messages.filter(isJsonObject).filter((one) => ctx.legacyChats !== undefined || acceptsMarker(one)));
  if (message === undefined) return fields;
  const content = withSuffix(message['content'], cacheMarker([saltedSeed(ctx), id, destinationName(to), identity]));
  return { ...fields, messages: messages.with(messages.lastIndexOf(message), { ...message, content }) };
}

/** Describes the prompt of a sent chat, if the marker changed it. */
export function describeMarkedPrompt(body: Json): string | undefined {
  const messages = isJsonObject(body) ? body['messages'] : undefined;
  const prompt = lastTextOf(
    isJsonList(messages) ? messageToMark(messages.filter(isJsonObject).filter(acceptsMarker))?.['content'] : undefined,
  );
  if (!MARKER_IN_JSON.test(JSON.stringify(prompt))) return undefined;
  return `${quote(prompt.slice(0, -MARKER_LENGTH))} and ${MARKER_LENGTH} spaces or line breaks, which bypass the response cache`;
}
