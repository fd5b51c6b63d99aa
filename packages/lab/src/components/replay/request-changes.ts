import { isEqual, isPlainObject, mapKeys, omit, omitBy, union } from 'es-toolkit';
import { readCompletion, readCompletionAt } from 'fake-aisbf/upstreams';
import { z } from 'zod';

const valueSchema = z.union([z.string(), z.number(), z.boolean()]);

export const requestChangesSchema = z.strictObject({
  /** An added field has no `from`, and a dropped one no `to`. A key of any message is named like `messages.name`. */
  fields: z.record(z.string(), z.strictObject({ from: valueSchema.optional(), to: valueSchema.optional() })),
  /** The number of messages whose text did not arrive whole. */
  lostMessages: z.int(),
  /** The number of images and other attachments that did not arrive as such. */
  lostAttachments: z.int(),
  addedMessages: z.int(),
});

/** How the request that a provider received differs from the one that the application sent. */
export type RequestChanges = z.infer<typeof requestChangesSchema>;

type Fields = Readonly<Record<string, unknown>>;

export const LIMIT_FIELDS = ['max_tokens', 'max_completion_tokens'];
const LIMIT_IN_OTHER_PROTOCOLS = ['num_predict', 'maxOutputTokens', 'max_output_tokens'];
const PROMPT_FIELDS = ['messages', 'prompt', 'contents', 'input', 'instructions'];

const objectOf = (value: unknown): Fields => (isPlainObject(value) ? value : {});
const objectsIn = (value: unknown): readonly Fields[] => (Array.isArray(value) ? value.map(objectOf) : []);
const messagesOf = (body: unknown): readonly Fields[] => PROMPT_FIELDS.flatMap((name) => objectsIn(objectOf(body)[name]));

/** Returns the fields beside the model and the prompt, with the names that OpenAI's protocol gives them. */
function fieldsOf(body: unknown): Fields {
  const { options, generationConfig, ...topLevel } = objectOf(body);
  const messageKeys = messagesOf(body).flatMap((message) =>
    Object.keys(omit(message, ['role', 'content', 'parts'])).filter((key) => message[key] !== null),
  );
  const fields: Fields = {
    ...omit(topLevel, ['model', ...PROMPT_FIELDS]),
    ...objectOf(options),
    ...objectOf(generationConfig),
    ...Object.fromEntries(messageKeys.map((key) => [`messages.${key}`, true])),
  };
  const set = omitBy(fields, (value, name) => value === null || (name === 'stream' && value === false));
  return mapKeys(set, (_value, name) => (LIMIT_IN_OTHER_PROTOCOLS.includes(name) ? 'max_tokens' : name));
}

export function tokenLimitOf(body: unknown): number | undefined {
  const fields = fieldsOf(body);
  return LIMIT_FIELDS.map((name) => fields[name]).find((limit) => typeof limit === 'number');
}

const countAttachments = (body: unknown): number =>
  messagesOf(body)
    .flatMap(({ content, parts }) => objectsIn(content ?? parts))
    .filter((part) => !('text' in part)).length;

/** Some provider types get a message as a Python literal, which escapes quotes, white space and invisible characters. */
const lettersOf = (text: string): string => text.replace(/\\(?:[nrt]|x[\da-f]{2}|u[\da-f]{4})|[^\p{L}\p{N}]/gu, '');

/** A list or an object is only noted as present, because it may be large. */
const summaryOf = (value: unknown) => (value === undefined ? undefined : valueSchema.catch(true).parse(value));

export function requestChanges(sent: unknown, path: string, received: unknown): RequestChanges {
  const [before, after] = [fieldsOf(sent), fieldsOf(received)];
  const changed = union(Object.keys(before), Object.keys(after)).filter((name) => !isEqual(before[name], after[name]));
  const arrived = lettersOf(readCompletionAt(path, received).text);
  const isWhole = ({ content }: Fields): boolean =>
    [content].flat().every((part) => arrived.includes(lettersOf(typeof part === 'string' ? part : String(objectOf(part)['text'] ?? ''))));
  return {
    fields: Object.fromEntries(changed.map((name) => [name, { from: summaryOf(before[name]), to: summaryOf(after[name]) }])),
    lostMessages: messagesOf(sent).filter((message) => !isWhole(message)).length,
    lostAttachments: Math.max(0, countAttachments(sent) - countAttachments(received)),
    addedMessages: Math.max(0, messagesOf(received).length - messagesOf(sent).length),
  };
}

export const isChat = (body: unknown): body is Fields => Array.isArray(objectOf(body)['messages']) && readCompletion(body).model !== '';
