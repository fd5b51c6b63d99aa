import { headerName } from '../../cluster-file/value-schemas.js';
import { judgedSchemaNames } from '../../contracts/schemas.js';
import type { Assertion, Expected, Matcher, StatusPattern } from '../../model/spec.js';
import type { Json } from '../../model/test-result.js';
import type { Field } from './field.js';
import { withDefaults } from './merge-defaults.js';
import { checkExpression, readExpressionMatchers, readListMatcher, readMatcher } from './read-matcher.js';
import { readJsonSchema } from './referenced-files.js';
import { expectSchema } from './spec-schema.js';

export type StepKind = 'chat' | 'request' | 'sql' | 'redis scan' | 'redis ttl';

const HTTP_KEYS = ['status', 'headers', 'json', 'body', 'schema', 'maxLatencyMs', 'sameOnAllNodes'];
const COMPLETION_KEYS = ['content', 'contentSchema', 'toolCall', 'finishReason', 'servedBy', 'answeredBy', 'maxFirstTokenMs', 'maxTokens'];

const KEYS_BY_KIND: Readonly<Record<StepKind, readonly string[]>> = {
  chat: [...HTTP_KEYS, ...COMPLETION_KEYS, 'refused'],
  request: HTTP_KEYS,
  sql: ['rows', 'json', 'schema', 'maxLatencyMs'],
  'redis scan': ['keys', 'json', 'schema', 'maxLatencyMs'],
  'redis ttl': ['ttl', 'maxLatencyMs'],
};

const STATUS_CLASSES = ['1xx', '2xx', '3xx', '4xx', '5xx'] as const;
const statusPattern = (written: string | number): StatusPattern =>
  STATUS_CLASSES.find((name) => name === String(written).toLowerCase()) ?? Number(written);

function listOf<T>(value: T | T[] | undefined): readonly T[] {
  if (value === undefined) return [];
  return Array.isArray(value) ? value : [value];
}

const WHOLE_BODY = '@';

/** A header, body or completion is always text, so expected numbers and booleans become text too: `content: 4` expects "4". */
function readTextMatcher(field: Field): Matcher {
  const asText = (value: Json): Json => {
    if (Array.isArray(value)) return value.map(asText);
    return typeof value === 'number' || typeof value === 'boolean' ? String(value) : value;
  };
  const convert = ({ equals, contains, oneOf, not, ...otherConditions }: Matcher): Matcher => ({
    ...otherConditions,
    ...(equals === undefined ? {} : { equals: asText(equals) }),
    ...(contains === undefined ? {} : { contains: asText(contains) }),
    ...(oneOf === undefined ? {} : { oneOf: oneOf.map(asText) }),
    ...(not === undefined ? {} : { not: convert(not) }),
  });
  if (Array.isArray(field.value)) field.fail('a text never equals a list: write { oneOf: [...] }');
  return convert(readMatcher(field, 'string'));
}

export function readAssertions(expect: Field): readonly { readonly key: string; readonly assertion: Assertion }[] {
  const written = expect.exists ? expect.readValidKeys(expectSchema) : undefined;
  if (written === undefined) return [];
  const assertions: { key: string; assertion: Assertion }[] = [];
  const add = (key: string, expected: Expected, field = expect.get(key)): void => {
    assertions.push({ key, assertion: { ...expected, at: field.location } });
  };

  if (written.status !== undefined) add('status', { kind: 'status', accepted: listOf(written.status).map(statusPattern) });
  if (written.refused) add('refused', { kind: 'refused' });
  for (const name of Object.keys(written.headers ?? {})) {
    const field = expect.get('headers').get(name);
    if (!headerName.safeParse(name).success) field.failKey('not a valid header name');
    add('headers', { kind: 'header', name: name.toLowerCase(), matcher: readTextMatcher(field) }, field);
  }
  for (const { field, ...entry } of readExpressionMatchers(expect.get('json'))) add('json', { kind: 'json', ...entry }, field);
  for (const kind of ['body', 'content', 'finishReason'] as const) {
    if (kind in written) add(kind, { kind, matcher: readTextMatcher(expect.get(kind)) });
  }
  for (const kind of ['rows', 'keys'] as const) if (kind in written) add(kind, { kind, matcher: readListMatcher(expect.get(kind)) });
  if ('ttl' in written) add('ttl', { kind: 'ttl', matcher: readMatcher(expect.get('ttl'), 'number') });
  for (const kind of ['schema', 'contentSchema'] as const) {
    const value = written[kind];
    if (value === undefined) continue;
    // `schema` may name one of the response schemas that ship with this tool.
    const shippedNames = kind === 'schema' ? judgedSchemaNames : [];
    const name = shippedNames.find((shipped) => shipped === value);
    if (name !== undefined) {
      add(kind, { kind: 'shippedSchema', name });
      continue;
    }
    const schema = readJsonSchema(expect.get(kind), value, shippedNames);
    if (schema !== undefined) add(kind, { kind, schema });
  }
  const comparedFields = written.sameOnAllNodes === undefined ? [] : expect.get('sameOnAllNodes').items;
  for (const field of comparedFields) {
    const expression = field.value === true ? WHOLE_BODY : String(field.value);
    checkExpression(expression, (message) => field.fail(message));
    add('sameOnAllNodes', { kind: 'sameOnAllNodes', expression }, field);
  }
  if (written.toolCall === false) add('toolCall', { kind: 'noToolCall' });
  const toolCallFields = written.toolCall ? expect.get('toolCall').items : [];
  for (const field of toolCallFields) {
    const entries = readExpressionMatchers(field.get('arguments')).map(({ expression, matcher }) => [expression, matcher] as const);
    // A tool call is written as `{ name, arguments }`, or as just the name.
    const name = String(field.get('name').or(field).value);
    add('toolCall', { kind: 'toolCall', name, ...(entries.length === 0 ? {} : { arguments: Object.fromEntries(entries) }) }, field);
  }
  for (const kind of ['servedBy', 'answeredBy'] as const) if (kind in written) add(kind, { kind, providers: listOf(written[kind]) });
  for (const kind of ['maxLatencyMs', 'maxFirstTokenMs', 'maxTokens'] as const) {
    const limit = written[kind];
    if (limit !== undefined) add(kind, { kind, limit });
  }
  return assertions.sort((a, b) => a.assertion.at.line - b.assertion.at.line || a.assertion.at.column - b.assertion.at.column);
}

export function readExpect(step: Field, kind: StepKind | undefined, defaults: Field | undefined): readonly Assertion[] {
  const expect = step.get('expect');
  const stepAssertions = readAssertions(expect);
  if (kind === undefined) return [];
  const isStream = step.get('chat').get('stream').value === true;
  const expectsRefusal = expect.get('refused').value === true;
  const whyNotApplicable = (key: string): string | undefined => {
    if (!KEYS_BY_KIND[kind].includes(key)) {
      const allowingKinds = Object.entries(KEYS_BY_KIND)
        .filter(([, keys]) => keys.includes(key))
        .map(([stepKind]) => stepKind);
      return `applies to ${allowingKinds.join(' and ')} steps only; this ${kind} step can expect ${KEYS_BY_KIND[kind].join(', ')}`;
    }
    if (expectsRefusal && COMPLETION_KEYS.includes(key)) return 'a refused chat has no completion: remove either this key or refused';
    return key === 'maxFirstTokenMs' && !isStream ? 'needs a stream: add stream: true to the chat' : undefined;
  };
  for (const key of expect.keys.filter((name) => Object.hasOwn(expectSchema.shape, name))) {
    const reason = whyNotApplicable(key);
    if (reason !== undefined) expect.get(key).failKey(reason);
  }
  if (expect.get('toolCall').value === false && kind === 'chat' && step.get('chat').get('tools').items.length === 0)
    expect.get('toolCall').warnAsUnclear('the chat offers no tool, so none can be called: add tools');
  const own = stepAssertions.map(({ assertion }) => assertion);
  const expectsError =
    expectsRefusal ||
    own.some((assertion) => assertion.kind === 'status' && !assertion.accepted.some((status) => String(status).startsWith('2')));
  // An error has no completion, and its own schema replaces that of a success.
  const describesSuccess = (key: string): boolean => COMPLETION_KEYS.includes(key) || (key === 'schema' && expect.get(key).exists);
  const defaultAssertions = defaults === undefined ? [] : readAssertions(defaults);
  const fitting = defaultAssertions.filter(({ key }) => whyNotApplicable(key) === undefined && !(expectsError && describesSuccess(key)));
  return withDefaults(
    own,
    fitting.map(({ assertion }) => assertion),
  );
}
