import { createHash } from 'node:crypto';
import { assertEncodable } from './encodable.js';
import { isList, isObject, type Json, type JsonObject, jsonProperty, stringOrEmpty } from './json.js';
import { pythonFloatText, pythonJsonDumps, pythonRepr, roundHalfEven } from './python.js';

// Real AISBF is written in Python. `pythonRepr`, `pythonJsonDumps` and `pythonFloatText` format values as Python does, so that the cache keys are identical.

export interface CacheKeyInput {
  /** The endpoint of the provider that the chat names. It is '' if the chat names a route (a rotation or an autoselect) instead. */
  readonly endpoint: string;
  /** The id of the model or route, without a prefix. It is '' for AISBF's internal prompt that asks a model to choose a route. */
  readonly model: string;
  readonly messages: readonly Json[];
  /** Missing means 1.0; null is printed as Python's None. */
  readonly temperature?: number | null;
  readonly maxTokens?: number | null | undefined;
  readonly tools?: Json | undefined;
  readonly toolChoice?: Json | undefined;
  /** Whether images and other attachments are part of the key. */
  readonly hasMedia?: boolean;
}

export function md5(text: string): string {
  assertEncodable(text);
  return createHash('md5').update(text, 'utf8').digest('hex');
}

function mediaTexts(part: JsonObject): readonly string[] {
  for (const key of ['image_url', 'video_url', 'audio_url']) {
    const url = stringOrEmpty(jsonProperty(part[key], 'url') ?? part[key]);
    if (url !== '') return [`${key}:${url}`];
  }
  const type = stringOrEmpty(part['type']);
  return ['input_audio', 'file', 'input_image'].includes(type) ? [`${type}:${pythonJsonDumps(part, { sortKeys: true })}`] : [];
}

function contentText(content: Json | undefined, hasMedia: boolean): string {
  if (typeof content === 'string') return content;
  if (!isList(content)) return pythonRepr(content);
  return content
    .flatMap((part) => {
      if (typeof part === 'string') return [part];
      if (!isObject(part)) return [];
      if (part['type'] === 'text') return [stringOrEmpty(part['text'])];
      return hasMedia ? mediaTexts(part) : [];
    })
    .join(' ');
}

const messageText = (message: Json, hasMedia = false): string =>
  isObject(message) ? `${stringOrEmpty(message['role'])}:${contentText(message['content'], hasMedia)}` : '';

function temperatureText(temperature: number | null | undefined): string {
  if (temperature === null) return 'None';
  return pythonFloatText(roundHalfEven((temperature ?? 1) * 4) / 4);
}

function toolChoiceText(choice: Json): string {
  return typeof choice === 'string' ? choice : md5(pythonJsonDumps(choice, { sortKeys: true })).slice(0, 8);
}

/** Computes the key of a cached response as real AISBF does, without the Redis prefix (docs/internals/aisbf 5.3). */
export function cacheKey(input: CacheKeyInput): string {
  const messageTexts = input.messages.map((message) => messageText(message, input.hasMedia));
  const parts = [
    `endpoint:${input.endpoint}`,
    `model:${input.model}`,
    `msgs:${md5(messageTexts.join('\n')).slice(0, 16)}`,
    `temp:${temperatureText(input.temperature)}`,
  ];
  if (input.maxTokens !== undefined && input.maxTokens !== null) parts.push(`max_tokens:${input.maxTokens}`);
  if (isList(input.tools) && input.tools.length > 0)
    parts.push(`tools:${md5(pythonJsonDumps(input.tools, { sortKeys: true })).slice(0, 8)}`);
  // An empty dictionary is false in Python.
  if (input.toolChoice && Object.keys(input.toolChoice).length > 0) parts.push(`tool_choice:${toolChoiceText(input.toolChoice)}`);
  return parts.join('|');
}
