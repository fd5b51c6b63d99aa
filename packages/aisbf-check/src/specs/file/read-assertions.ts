import type { z } from 'zod';
import { headerName } from '../../cluster-file/value-schemas.js';
import { judgedSchemaNames } from '../../contracts/schemas.js';
import { type Assertion, type Expected, type StatusPattern, WHOLE_BODY } from '../../model/spec.js';
import type { Field } from './field.js';
import { checkExpression, deniedWord, readExpressionMatchers, readListMatcher, readMatcher, readTextMatcher } from './read-matcher.js';
import { readToolCalls } from './read-tool-calls.js';
import { readJsonSchema } from './referenced-files.js';
import { expectSchema } from './spec-schema.js';

type Written = Required<z.output<typeof expectSchema>>;
export type ExpectKey = keyof Written;

export const isExpectKey = (key: string): key is ExpectKey => Object.hasOwn(expectSchema.shape, key);

const at = (field: Field, expected: Expected): readonly Assertion[] => [{ ...expected, at: field.location }];

const STATUS_CLASSES = ['1xx', '2xx', '3xx', '4xx', '5xx'] as const;
const statusPattern = (written: string | number): StatusPattern =>
  STATUS_CLASSES.find((name) => name === String(written).toLowerCase()) ?? Number(written);

function readHeader(field: Field, name: string): readonly Assertion[] {
  if (!headerName.safeParse(name).success) field.failKey('not a valid header name');
  return at(field, { kind: 'header', name: name.toLowerCase(), matcher: readTextMatcher(field) });
}

function readFreeText(field: Field, kind: 'body' | 'content'): readonly Assertion[] {
  if (field.get('json').exists) {
    field.get('json').failKey(`unknown condition; for the fields of JSON, write ${kind === 'body' ? 'json' : 'contentJson'} under expect`);
    return [];
  }
  const matcher = readTextMatcher(field);
  if (matcher.not?.equals === null)
    field.get('not').warnAsUnclear("a text is never null; write exists: true, or not: 'null' for that word");
  return at(field, { kind, matcher });
}

function readSchema(field: Field, written: Written['schema'], kind: 'schema' | 'contentSchema'): readonly Assertion[] {
  // `schema` may name one of the response schemas that ship with this tool.
  const shippedNames = kind === 'schema' ? judgedSchemaNames : [];
  const name = shippedNames.find((shipped) => shipped === written);
  if (name !== undefined) return at(field, { kind: 'shippedSchema', name });
  const schema = readJsonSchema(field, written, shippedNames);
  return schema === undefined ? [] : at(field, { kind, schema });
}

function readComparedValue(field: Field): readonly Assertion[] {
  const expression = field.value === true ? WHOLE_BODY : String(field.value);
  checkExpression(expression, (message) => field.fail(message));
  return at(field, { kind: 'sameOnAllNodes', expression });
}

/** A key of the schema without an entry here does not compile. */
const READERS: { readonly [Key in ExpectKey]: (field: Field, written: Written[Key]) => readonly Assertion[] } = {
  status: (field, written) => at(field, { kind: 'status', accepted: [written].flat().map(statusPattern) }),
  refused: (field) => at(field, { kind: 'refused' }),
  headers: (field) => field.keys.flatMap((name) => readHeader(field.get(name), name)),
  json: (map) => readExpressionMatchers(map).flatMap(({ field, ...entry }) => at(field, { kind: 'json', ...entry })),
  contentJson: (map) => readExpressionMatchers(map).flatMap(({ field, ...entry }) => at(field, { kind: 'contentJson', ...entry })),
  body: (field) => readFreeText(field, 'body'),
  content: (field) => readFreeText(field, 'content'),
  finishReason: (field) => at(field, { kind: 'finishReason', matcher: readTextMatcher(field) }),
  rows: (field) => at(field, { kind: 'rows', matcher: readListMatcher(field) }),
  keys: (field) => at(field, { kind: 'keys', matcher: readListMatcher(field) }),
  ttl: (field) => at(field, { kind: 'ttl', matcher: readMatcher(field, 'number') }),
  schema: (field, written) => readSchema(field, written, 'schema'),
  contentSchema: (field, written) => readSchema(field, written, 'contentSchema'),
  sameOnAllNodes: (field) => field.items.flatMap(readComparedValue),
  toolCall: readToolCalls,
  servedBy: (field, written) => at(field, { kind: 'servedBy', providers: [written].flat() }),
  answeredBy: (field, written) => at(field, { kind: 'answeredBy', providers: [written].flat() }),
  maxLatencyMs: (field, limit) => at(field, { kind: 'maxLatencyMs', limit }),
  maxFirstTokenMs: (field, limit) => at(field, { kind: 'maxFirstTokenMs', limit }),
  maxTokens: (field, limit) => at(field, { kind: 'maxTokens', limit }),
};

function readKey<Key extends ExpectKey>(key: Key, expect: Field, written: Partial<Written>): readonly Assertion[] {
  const value: Written[Key] | undefined = written[key];
  if (value === undefined) return [];
  const field = expect.get(key);
  const assertions = READERS[key](field, value);
  if (assertions.length === 0 && field.keys.length === 0 && typeof value === 'object')
    field.warnAsUnclear('this is empty, so it tests nothing');
  return assertions;
}

/** For a key such as `noToolCall` or `minTokens`, the nearest known key would mean the opposite. */
function adviceForOpposite(key: string): string | undefined {
  if (isExpectKey(key)) return undefined;
  const known = (word = ''): string | undefined => Object.keys(READERS).find((name) => name.toLowerCase() === word.toLowerCase());
  if (known(key.replace(/^min/, 'max')) !== undefined && key.startsWith('min')) return 'there are only upper limits';
  const denied = known(deniedWord(key)?.replace(/(?<=call)s$/i, ''));
  if (denied === 'toolCall') return 'write toolCall: false, or toolCall: { not: NAME }';
  if (denied === 'refused') return 'remove it: without refused, the chat must succeed';
  if (denied === 'status' || denied === 'servedBy' || denied === 'answeredBy') return `list what is allowed under ${denied}`;
  return denied && `write not among the conditions of ${denied}`;
}

export function readAssertions(expect: Field): readonly { readonly key: ExpectKey; readonly assertion: Assertion }[] {
  if (!expect.exists) return [];
  const opposites = expect.keys.filter((key) => adviceForOpposite(key) !== undefined);
  for (const key of opposites) expect.get(key).failKey(`unknown key; ${adviceForOpposite(key)}`);
  const calls = expect.get('toolCall');
  const isNoCall = calls.value === true || calls.value === null || typeof calls.value === 'number';
  if (isNoCall) calls.fail('must be a call, a list of calls, or false');
  const written = expect.without((key) => opposites.includes(key) || (isNoCall && key === 'toolCall')).readValidKeys(expectSchema) ?? {};
  return Object.keys(READERS)
    .filter(isExpectKey)
    .flatMap((key) => readKey(key, expect, written).map((assertion) => ({ key, assertion })))
    .sort((a, b) => a.assertion.at.line - b.assertion.at.line || a.assertion.at.column - b.assertion.at.column);
}
