import { groupBy, isPlainObject, omit, pickBy } from 'es-toolkit';
import { z } from 'zod';
import type { HttpResponse } from '../model/observation.js';
import { memoizePerObject } from '../model/once.js';
import { joinToolCalls, toolCallPart } from './completion-details.js';
import { isEventStream, streamEvents } from './stream-events.js';

const deltaSchema = z.looseObject({ tool_calls: z.array(toolCallPart).nullish() });
const choiceSchema = z.looseObject({ index: z.number().nullish(), delta: deltaSchema.nullish(), text: z.string().nullish() });
const chunkSchema = z.looseObject({ choices: z.array(choiceSchema) });

type Fields = Readonly<Record<string, unknown>>;

/** A later chunk overrides a field, unless its own is empty. */
const lastValues = (parts: readonly Fields[]): Fields =>
  Object.assign({}, ...parts, ...parts.map((part) => pickBy(part, (value) => value !== null && value !== '')));

/** Some providers send the content as a list of parts. */
function textIn(value: unknown): string {
  if (Array.isArray(value)) return value.map((part) => (isPlainObject(part) ? textIn(part['text']) : '')).join('');
  return typeof value === 'string' ? value : '';
}

function messageOf(deltas: readonly z.output<typeof deltaSchema>[]): Fields {
  const { tool_calls: _parts, ...fields } = lastValues(deltas);
  const texts = Object.keys(fields)
    .filter((name) => name !== 'role')
    .map((name) => [name, deltas.map((delta) => textIn(delta[name])).join('')])
    .filter(([, text]) => text !== '');
  const callParts = deltas.flatMap((delta) => delta.tool_calls ?? []);
  const calls = joinToolCalls(callParts);
  // Some providers sign a call in a field of their own, and reject a history that lacks it.
  const ownFieldsOf = (id: string | null): Fields =>
    pickBy(omit<Fields, string>(callParts.find((part) => part.id === id) ?? {}, ['index']), (value) => value !== null);
  return {
    content: null,
    ...fields,
    ...Object.fromEntries(texts),
    ...(calls.length > 0 && {
      tool_calls: calls.map(({ id = null, ...called }) => ({ ...ownFieldsOf(id), id, type: 'function', function: called })),
    }),
  };
}

function choiceOf(parts: readonly z.output<typeof choiceSchema>[]): Fields {
  const { delta: _delta, ...fields } = lastValues(parts);
  const deltas = parts.map(({ delta }) => delta).filter((delta) => delta != null);
  return { ...fields, ...(deltas.length > 0 ? { message: messageOf(deltas) } : { text: parts.map(({ text }) => text ?? '').join('') }) };
}

/** Returns the completion that a client assembles from the chunks of a stream. It is undefined for any other response. */
export const assembledStream: (http: HttpResponse) => Fields | undefined = memoizePerObject((http) => {
  const chunks = isEventStream(http) ? streamEvents(http.body).flatMap(({ json }) => chunkSchema.safeParse(json).data ?? []) : [];
  if (chunks.length === 0) return undefined;
  const parts = chunks.flatMap(({ choices }) => choices);
  const fields = lastValues(chunks);
  return {
    ...fields,
    ...(fields['object'] === 'chat.completion.chunk' && { object: 'chat.completion' }),
    choices: Object.values(groupBy(parts, ({ index }) => index ?? 0)).map(choiceOf),
  };
});
