import { createHash } from 'node:crypto';
import { isPlainObject } from 'es-toolkit';
import { z } from 'zod';
import type { CacheKeyParts } from './contract.js';

const md5 = (text: string, length: number): string => createHash('md5').update(text, 'utf8').digest('hex').slice(0, length);

function hashOf(messages: CacheKeyParts['messages']): string {
  const transcript = messages.map(({ role, content }) => `${role}:${content}`).join('\n');
  return md5(transcript, 16);
}

/**
 * Computes the key under which AISBF caches a response, without the prefix (docs/internals/aisbf 5.3, measured on 0.99.87).
 * The temperature is rounded to the nearest quarter, and formatted as Python prints it.
 */
export function cacheKey(parts: CacheKeyParts): string {
  const digest = hashOf(parts.messages);
  const key = [`endpoint:${parts.endpoint}`, `model:${parts.model}`, `msgs:${digest}`, `temp:${roundToQuarter(parts.temperature ?? 1)}`];
  if (parts.maxTokens !== undefined) key.push(`max_tokens:${parts.maxTokens}`);
  return key.join('|');
}

const textPartSchema = z.union([
  z.string(),
  z.object({ type: z.literal('text'), text: z.string().default('') }).transform(({ text }) => text),
]);

/** Only the text parts count. Python prints a missing content as `None`. */
const contentSchema = z
  .union([
    z.string(),
    z.array(z.unknown()).transform((parts) => parts.flatMap((part) => textPartSchema.safeParse(part).data ?? []).join(' ')),
  ])
  .catch('None');

const chatSchema = z
  .object({ messages: z.array(z.object({ role: z.string(), content: contentSchema })), max_tokens: z.coerce.number().nullish() })
  .catch({ messages: [] });

/** Returns the hash that the cache key of this request body holds as `|msgs:HASH|`. */
export const messagesHashOf = (chat: unknown): string => hashOf(chatSchema.parse(chat).messages);

/** Prints a value as Python's `json.dumps(value, sort_keys=True)` does. */
function pythonJson(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(pythonJson).join(', ')}]`;
  if (isPlainObject(value)) {
    const fields = Object.keys(value)
      .sort()
      .map((name) => `${pythonJson(name)}: ${pythonJson(value[name])}`);
    return `{${fields.join(', ')}}`;
  }
  return JSON.stringify(value).replace(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

const parametersSchema = z
  .object({
    model: z.string(),
    temperature: z.coerce.number().nullish(),
    tools: z.array(z.unknown()).nullish(),
    tool_choice: z.unknown().optional(),
  })
  .catch({ model: '' });

/**
 * Returns the keys under which a node may cache the response to this request body, without the prefix. There are several, because the path
 * decides how much of the start of the model's name a node removes.
 */
export function possibleKeysOf(chat: unknown, endpoint: string): readonly string[] {
  const { messages, max_tokens: limit } = chatSchema.parse(chat);
  const { model, temperature = 1, tools, tool_choice: choice } = parametersSchema.parse(chat);
  const parts = [`msgs:${hashOf(messages)}`, `temp:${temperature === null ? 'None' : roundToQuarter(temperature)}`];
  if (limit != null) parts.push(`max_tokens:${limit}`);
  if (tools?.length) parts.push(`tools:${md5(pythonJson(tools), 8)}`);
  if (choice) parts.push(`tool_choice:${typeof choice === 'string' ? choice : md5(pythonJson(choice), 8)}`);
  const shortNames = [...model.matchAll(/[/:]/g)].slice(0, 2).map(({ index }) => model.slice(index + 1));
  return [...shortNames, model].map((name) => [`endpoint:${endpoint}`, `model:${name}`, ...parts].join('|'));
}

/** Returns the key that a node reads for a chat, from its key of a chat that differs only in text and token limit. */
export function keyForChat(otherKey: string, chat: unknown): string {
  const limit = chatSchema.parse(chat).max_tokens;
  const limitPart = limit == null ? '' : `|max_tokens:${limit}`;
  return otherKey.replace(/\|msgs:\w+(\|temp:[^|]*)(?:\|max_tokens:[^|]*)?/, `|msgs:${messagesHashOf(chat)}$1${limitPart}`);
}

export const messagesHashIn = (key: string): string => /\|msgs:(\w+)/.exec(key)?.[1] ?? '';

/** Returns the start of a key, with its prefix, endpoint and model. */
export const routeOfKey = (key: string): string => key.slice(0, key.indexOf('|msgs:'));

/** Python's `round(t * 4) / 4`, printed as a float: halves go to the even neighbour, and whole numbers keep `.0`. */
export function roundToQuarter(temperature: number): string {
  const rounded = roundHalfEven(temperature * 4) / 4;
  return Number.isInteger(rounded) ? `${rounded === 0 ? 0 : rounded}.0` : String(rounded);
}

function roundHalfEven(value: number): number {
  const below = Math.floor(value);
  const fraction = value - below;
  if (fraction !== 0.5) return Math.round(value);
  return below % 2 === 0 ? below : below + 1;
}
