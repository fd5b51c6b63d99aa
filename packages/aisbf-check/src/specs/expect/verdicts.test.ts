import { expect, it } from 'vitest';
import { z } from 'zod';
import { specCluster } from '../../../testing/specs/spec-cluster.js';
import { readYaml } from '../../cluster-file/yaml-source.js';
import { capturedValue } from '../../contracts/captured-value.js';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { interpretResponse } from '../../contracts/reading.js';
import { contractFor } from '../../contracts/registry.js';
import type { HttpResponse, Response } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { specsOf } from '../file/load-specs.js';
import type { StepCall } from '../step-call.js';
import { evaluateCapture } from './captures.js';
import { evaluate, isOfResponse } from './evaluate.js';
import { allOf, conditionsIn, type Evaluation, MET } from './mismatch.js';
import { evaluateRejectedPath } from './rejected-path.js';
import { evaluateRejectedRequest } from './rejected-request.js';
import { evaluateStatus, expectsProviderError } from './status.js';
import { unassembledStream } from './stream.js';
import { evaluateCallIds, evaluateUnexpectedCalls } from './tool-calls.js';
import { evaluateErrorInBody, evaluateRejectedToken } from './unexpected-errors.js';

const CHAT = 'chat: { model: a/b, prompt: Hi }';
const GET: HttpRequest = {
  kind: 'http',
  key: 'k',
  effect: 'read',
  factors: {},
  to: { kind: 'balancer' },
  bearer: { kind: 'identity', id: 'probe' },
  method: 'GET',
  path: '/',
};
const DIRECT = { kind: 'direct', providers: ['a'] } as const;
const POST_CHAT: HttpRequest = { ...GET, method: 'POST', path: '/api/v1/chat/completions', chat: DIRECT };

const text = (body: string, status = 200): HttpResponse => ({
  kind: 'http',
  status,
  truncated: false,
  headersMs: 1,
  headers: { 'content-type': 'application/json', age: '5' },
  body,
});
const json = (yaml: string, status = 200) => text(JSON.stringify(readYaml(yaml).value), status);
const completion = (choice: string, more = '') => json(`{ id: c, choices: [{ ${choice} }], ${more} }`);
const HI = 'message: { content: Hi }';

function lastStepOf(keys: string) {
  const [spec] = specsOf(`- { name: a, as: probe, ${keys} }`, specCluster);
  const step = spec?.steps.at(-1);
  if (spec === undefined || step === undefined) throw new Error('Failed to load the spec: it has no step.');
  return { spec, step };
}

function evaluationOf(keys: string, response: Response, members?: readonly string[]): Evaluation {
  const { step } = lastStepOf(keys);
  const request = step.action.kind === 'chat' ? POST_CHAT : GET;
  const schemas = { models: z.object({ data: z.array(z.object({ id: z.string('no id') })) }, 'no map') };
  const observed = { request, response, members, schemas, durationMs: 100, variables: {} };
  return allOf([
    ...step.expect.filter(isOfResponse).map((one) => evaluate(one, observed)),
    ...step.captures.map((capture) => evaluateCapture(capture, response, capturedValue(capture.from, response) !== null)),
  ]);
}

const evaluateValue = (matcher: string, value: string) =>
  evaluationOf(`request: GET /, expect: { json: { v: ${matcher} } }`, json(`v: ${value}`));

function verdictOf(evaluation: Evaluation): string {
  if (evaluation.kind === 'met') return evaluation.warning === undefined ? 'pass' : `warn: ${evaluation.warning}`;
  return evaluation.kind === 'mismatch' ? `fail: ${evaluation.expected}, got ${evaluation.received}` : `none: ${evaluation.why}`;
}

function exchangeWith(request: HttpRequest, http: HttpResponse): ExchangeWithResponse {
  const reading = interpretResponse(request, { kind: 'answered', answer: http });
  return { request, http, reading, lost: undefined, fromMs: 0, toMs: 1, tookMs: 1, path: [] };
}

it.each([
  ['{ min: 1, max: 1 }', '1', 'pass'],
  ['{ min: 2 }', '1', 'fail: v to be at least 2, got 1'],
  ['{ max: 2 }', 'null', 'fail: v to be at most 2, got null (max does not apply to null)'],
  ['{ type: boolean }', 'true', 'pass'],
  ['{ a: 1 }', 'a', 'fail: v to be {"a":1}, got "a" (a text never equals a map; check the names of the conditions)'],
  ['{ a: 1 }', '{ b: 1 }', 'fail: v to be {"a":1}, got {"b":1}'],
  ['a', 'null', 'fail: v to be "a", got null'],
  ['null', 'a', 'fail: v to be null, got "a"'],
  ['{ oneOf: [1, b] }', 'a', 'fail: v to be one of [1,"b"], got "a"'],
  [
    'a b',
    '"a  b"',
    'fail: v to be "a b", got "a  b" (only white space differs; if your application accepts that, write matches: \'^\\s*(a\\s+b)\\s*$\')',
  ],
  ['[a b]', '["a  b"]', 'fail: v to be ["a b"], got ["a  b"] (only white space differs)'],
  ['{ not: a }', 'ab', 'pass'],
  ['{ not: [] }', 'a', 'warn: for v, a text never equals a list; for a choice, write oneOf'],
  ['{ not: {} }', '{ a: 1 }', 'pass'],
  [
    '{ not: { a: 1 } }',
    '{ a: 1, b: 2 }',
    'warn: for v, "not" compares the whole value, and a part of it is what the spec forbids; write not: { contains: ... }',
  ],
  ['{ not: { a: 2 } }', '{ a: 1, b: 2 }', 'pass'],
  ['{ not: { a: { b: 1 } } }', '{ a: 1 }', 'pass'],
  ['{ not: [c] }', '[a, b]', 'pass'],
  ['{ not: [[a]] }', 'a', 'warn: for v, a text never equals a list; for a choice, write oneOf'],
  ['{ contains: 1 }', '[12]', 'fail: v to contain 1, got [12]'],
  ['{ not: { contains: { a: {} } } }', '{ a: 1 }', 'pass'],
  ['{ not: { min: 1, max: 3 } }', '2', 'fail: v not (to be at least 1 and to be at most 3), got 2'],
  ['{ not: { min: 1, max: 3 } }', '4', 'pass'],
  [
    '{ not: { min: 1 } }',
    'a',
    'fail: v not to be at least 1, got "a" (min does not apply to a text; write length: { min: 1 }, or select a number with to_number(...))',
  ],
  ['{ contains: a, matches: b }', 'a', 'fail: v to match /b/ and to contain "a", got "a"'],
  ['{ length: { min: 0 } }', 'a', 'warn: for v, every length is at least 0, so this tests nothing; write min: 1'],
  ['{ length: { min: 1 } }', 'a', 'pass'],
  ['{ length: 1 }', '5', 'fail: v to have a length of 1, got 5 (length does not apply to a number; select a text, a list or a map)'],
  ['{ not: { length: 2 } }', '[a, b]', 'fail: v not to have a length of 2, got a length of 2: ["a","b"]'],
  ['{ matches: "x*" }', 'a', 'warn: for v, the pattern matches every text, even an empty one; write a part that must be there'],
  ['{ matches: "^a*$" }', 'a', 'pass'],
  [
    '{ matches: ^a$ }',
    '[" a", " b"]',
    'fail: v to match /^a$/ in every item, got [" a"," b"] (only white space differs; write \\s for a space, and \\s* after ^ and before $)',
  ],
  ['{ matches: ^a$ }', '[a, b]', 'fail: v to match /^a$/ in every item, got ["a","b"] (item [1] is "b")'],
  ['{ matches: ^$ }', '" "', 'fail: v to match /^$/, got " "'],
  ['{ not: { matches: a } }', 'a', 'fail: v not to match /a/, got "a"'],
  ['{ contains: "" }', 'a', 'warn: for v, "" is part of everything, so this tests nothing; write the part that is meant'],
  ['{ contains: "" }', '[""]', 'pass'],
  ['{ contains: {} }', '{ a: 1 }', 'warn: for v, {} is part of everything, so this tests nothing; write the part that is meant'],
  [
    '{ contains: [] }',
    'a',
    'fail: v to contain [], got "a" (contains with a list does not apply to a text; write a part of a text in quotes, an item of a list, or a key or fields of a map)',
  ],
  ['{ contains: [1, 2] }', '[[1, 2], 3]', 'pass'],
  [
    '{ contains: a b }',
    '"x a  b"',
    'fail: v to contain "a b", got "x a  b" (only white space differs; if your application accepts that, write matches, with \\s+ between words)',
  ],
  ['{ contains: "\\t" }', 'a b', 'fail: v to contain "\\t", got "a b"'],
  [
    '{ contains: a b }',
    '[x, "a  b"]',
    'fail: v to contain "a b", got ["x","a  b"] (only white space differs; if your application accepts that, write matches, with \\s+ between words)',
  ],
  [
    '{ contains: { a: b } }',
    '{ a: " b" }',
    'fail: v to contain {"a":"b"}, got {"a":" b"} (only white space differs; if your application accepts that, write matches, with \\s+ between words)',
  ],
  ['{ contains: 5 }', 'a', 'fail: v to contain 5, got "a"'],
  ['{ contains: null }', '[a]', 'fail: v to contain null, got ["a"]'],
  ['{ contains: a }', '[1, ab]', 'fail: v to contain "a", got [1,"ab"] (no whole item is "a")'],
  ['{ contains: a }', '[]', 'fail: v to contain "a", got []'],
  ['{ contains: [a, { b: 1 }] }', '{ b: 1 }', 'fail: v to contain all of ["a",{"b":1}], got {"b":1} ("a" is missing)'],
  ['{ contains: { a: 1, b: 2 } }', '{ a: 1, b: 1 }', 'fail: v to contain {"a":1,"b":2}, got {"a":1,"b":1}'],
  ['{ not: { contains: a } }', 'a', 'fail: v not to contain "a", got "a"'],
  ['{ not: { contains: [a, b] } }', 'b', 'fail: v not to contain any of ["a","b"], got "b" (it contains "b")'],
])('judges %s against the value %s', (matcher, value, verdict) => {
  expect(verdictOf(evaluateValue(matcher, value))).toBe(verdict);
});

it.each([
  ['LONGb', 'LONGc', '(they differ at character 301)'],
  ['LONG', 'LONGc', '(they differ at character 301)'],
  ['{ a: LONG, last: 1 }', '{ a: LONG, last: 2 }', 'last'],
  ['{ not: { contains: b } }', 'LONGb', '(it contains "b")'],
])('the failure of %s against %s says what the shortened value hides', (matcher, value, note) => {
  const long = 'a'.repeat(300);
  expect(verdictOf(evaluateValue(matcher.replace('LONG', long), value.replace('LONG', long)))).toContain(note);
});

it('a value of 200 characters is quoted in full', () => {
  const value = `"${'a'.repeat(198)}"`;
  expect(evaluateValue('{ not: { contains: a } }', value)).toMatchObject({ received: value });
});

it('only an expected list or map gets a diff', () => {
  expect(['[1]', '{ a: 1 }', 'null', '1'].map((matcher) => 'diff' in evaluateValue(matcher, '2'))).toEqual([true, true, false, false]);
});

it.each([
  [
    '{ contains: [a, b, c], length: { min: 2, max: 5 }, not: a, type: number }',
    'a',
    'type "number"; contains "b"; contains "c"; length.min 2; not.equals "a"',
  ],
  ['{ contains: { a: 1, b: 2 }, type: array }', '{ a: 1 }', 'type "array"; contains {"b":2}'],
  ['{ not: { contains: { a: 1, b: 2 } } }', '{ a: 1, b: 2 }', 'not.contains {"a":1,"b":2}'],
  ['{ not: { matches: "a(b|c)|d|e", type: string } }', 'abe', 'not.type "string"; not.matches "a(b|c)"; not.matches "e"'],
  ["{ not: { matches: '(a)\\1|b' } }", 'b', 'not.matches "(a)\\\\1|b"'],
  ['{ not: { oneOf: [a, b] } }', 'b', 'not.equals "b"'],
  ['{ matches: a|b, oneOf: [a, b] }', 'c', 'matches "a|b"; oneOf ["a","b"]'],
  ['{ not: { contains: a }, min: 1 }', 'null', 'min 1; exists true'],
])('names for a baseline each condition of %s that %s fails', (matcher, value, conditions) => {
  expect(conditionsIn(evaluateValue(matcher, value)).join('; ')).toBe(conditions);
});

it.each([
  ['body: { exists: false }', '', 'pass'],
  ['body: { not: { exists: true } }', '', 'pass'],
  ['body: { not: "" }', 'a', 'pass'],
  ['body: { not: b }', 'a', 'pass'],
  ['body: { exists: true, contains: é, matches: é }', '"\\u00e9"', 'pass'],
  ['body: { not: { matches: é } }', '"\\u00e9"', 'fail: the body not to match /é/, got "\\"\\\\u00e9\\"" (once decoded, it contains "é")'],
  ['body: { not: { matches: a } }', '"a\\u00e9"', 'fail: the body not to match /a/, got "\\"a\\\\u00e9\\""'],
  [
    'body: { contains: é b }',
    '"\\u00e9  b"',
    'fail: the body to contain "é b", got "\\"\\\\u00e9  b\\"" (only white space differs; if your application accepts that, write matches, with \\s+ between words)',
  ],
  ['headers: { age: { min: 5 } }, maxLatencyMs: 100', '{}', 'pass'],
  ['headers: { age: { not: { max: 4 } } }', '{}', 'pass'],
  ['headers: { age: { type: number } }', '{}', 'pass'],
  ['headers: { age: 5 }', '{}', 'pass'],
  ['headers: { etag: { contains: a } }', '{}', 'fail: header etag to contain "a", got no such header'],
  [
    'headers: { x-trace: { not: a } }',
    '{}',
    'warn: there is no header x-trace, so this tests nothing. If absence is meant, write exists: false',
  ],
  ['headers: { set-cookie: a }', '{}', 'none: the header set-cookie carries credentials, so it is never recorded'],
  ['json: { a: 1 }', 'text', 'fail: a to be 1, got a body that is not JSON (application/json, 4 bytes)'],
  ['json: { "a[].b": { exists: false } }', '{"a":[]}', 'pass'],
  ['json: { a: 1 }', '{}', 'fail: a to be 1, got no field a'],
  [
    'json: { abs(a): 1 }',
    '{"a":"x"}',
    'fail: abs(a) to be 1, got a response that it does not apply to (Invalid type: abs() expected argument 1 to be type (number) but received type string instead.): {"a":"x"}',
  ],
  ['json: { staus: { exists: false } }', '{"status":1}', 'pass'],
  ['schema: models', '{"data":[]}', 'pass'],
  ['schema: models', '{"data":[{}]}', 'fail: a body that fits the schema models, got data.0.id: no id'],
  ['schema: models', '5', 'fail: a body that fits the schema models, got the body: no map'],
  ['schema: chat', '{}', 'none: this release has no schema chat'],
  ['schema: true', '{}', 'warn: the schema is empty, so it accepts everything; add type or required'],
  ['schema: {}', '{}', 'warn: the schema is empty, so it accepts everything; add type or required'],
  ['schema: { required: [a] }', '[]', 'warn: the schema describes fields, which it ignores for a list; add type: object'],
  ['schema: { required: [a] }', '{"a":1}', 'pass'],
  ['schema: { minimum: 1 }', '1', 'pass'],
  [
    'schema: { properties: { a: { items: { required: [b] } } } }',
    '{"a":[1]}',
    'warn: the schema describes fields, which it ignores for a number; add type: object',
  ],
  ['schema: { items: { required: [b] } }', '[]', 'pass'],
  ['status: 404', '{}', 'fail: status 404, got 200: {}'],
])('judges %s against the body %j', (keys, body, verdict) => {
  expect(verdictOf(evaluationOf(`request: GET /, expect: { ${keys} }`, text(body)))).toBe(verdict);
});

it('a baseline names the field that breaks a shipped schema, without its index', () => {
  expect(conditionsIn(evaluationOf('request: GET /, expect: { schema: models }', json('data: [{}]')))).toEqual(['data.id']);
});

it.each([
  ['status', 'pass'],
  ['staus', 'fail: a value of staus to capture as v, got no field staus (did you mean status?)'],
  ['"[staus]"', 'warn: the capture v finds no field staus (did you mean status?)'],
  ['{ header: etag }', 'fail: a value of the header etag to capture as v, got none'],
  ['{ matches: /ok/ }', 'fail: a match of //ok// in the body to capture as v, got none (the slashes count as part of the pattern)'],
])('judges the capture %s', (source, verdict) => {
  expect(verdictOf(evaluationOf(`request: GET /, capture: { v: ${source} }`, json('status: ok')))).toBe(verdict);
});

it.each([
  ['keys: { contains: a, min: 1 }', 'pass'],
  ['keys: { contains: b }', 'none: the scan stopped at limits.maxScannedKeys'],
  ['keys: { min: 1, max: 5 }', 'none: the scan stopped at limits.maxScannedKeys'],
  ['keys: [a]', 'none: the scan stopped at limits.maxScannedKeys'],
  ['json: { "@": { contains: a } }', 'none: the scan stopped at limits.maxScannedKeys'],
])('a scan that was cut short decides %s only if more keys cannot change it', (keys, verdict) => {
  expect(verdictOf(evaluationOf(`redis: { scan: a }, expect: { ${keys} }`, { kind: 'redis', keys: ['a'], truncated: true }))).toBe(verdict);
});

it.each([
  ['{ max: 0 }', -1, 'fail: the ttl to be at most 0, got a key that never expires (if that is meant, write ttl: -1)'],
  ['{ min: -1, max: 5 }', -1, 'pass'],
  [
    '{ exists: true, max: 5 }',
    -1,
    'fail: the ttl to exist and to be at most 5, got a key that never expires (if that is meant, write ttl: -1)',
  ],
  ['{ not: { exists: true } }', -2, 'pass'],
  ['{ not: 5 }', -1, 'pass'],
  ['5', -2, 'fail: the ttl to be 5, got no such key (if that is meant, write exists: false)'],
])('judges ttl: %s against %i', (matcher, ttl, verdict) => {
  expect(verdictOf(evaluationOf(`redis: { ttl: a }, expect: { ttl: ${matcher} }`, { kind: 'redis', ttl }))).toBe(verdict);
});

it.each([
  ['rows: { exists: true, oneOf: [1, 2], not: [] }', 'pass'],
  ['rows: [{ active: true, price: "1.00", tags: [ab] }]', 'pass'],
  ['rows: { contains: { active: true, price: 1 } }', 'pass'],
  ['json: { "[0].active": { oneOf: [true] } }', 'pass'],
  ['json: { "[0].active": { not: true } }', 'fail: [0].active not to be 1, got 1'],
  [
    'json: { "[0].active": "1" }',
    'fail: [0].active to be "1", got 1 (a number never equals a text; if your application accepts that type, write a number, without quotes)',
  ],
  [
    'json: { "[0].price": true }',
    'fail: [0].price to be true, got 1 (a number never equals a boolean; if your application accepts that type, write a number, without quotes)',
  ],
  ['json: { "[0].price": { matches: "00$" } }', 'pass'],
  ['json: { "[0].price": { not: { contains: "5" } } }', 'pass'],
  ['json: { "[0].price": { min: 1 } }', 'pass'],
  ['json: { "[0].tags": { contains: a } }', 'fail: [0].tags to contain "a", got ["ab"] (no whole item is "a")'],
])('judges %s against boolean, decimal and JSON columns', (keys, verdict) => {
  const response: Response = {
    kind: 'sql',
    rows: [{ active: 1, price: '1.00', tags: '["ab"]' }],
    columnTypes: { price: 'decimal', tags: 'json' },
  };
  expect(verdictOf(evaluationOf(`sql: SELECT 1, expect: { ${keys} }`, response))).toBe(verdict);
});

it.each([
  ['content: { exists: true }, finishReason: stop', 'message: { content: Hi }, finish_reason: stop', 'pass'],
  ['finishReason: stop', 'message: { content: Hi }', 'none: the response states no finish reason'],
  [
    'content: Bye',
    'message: { content: Hi }, finish_reason: length',
    'fail: the content to be "Bye", got text: "Hi", cut off at max_tokens',
  ],
  ['contentJson: { a: 1 }', 'message: { content: Hi }, finish_reason: length', 'fail: JSON content, got text: "Hi", cut off at max_tokens'],
  [
    'content: Bye',
    'message: { tool_calls: [{ function: { name: get, arguments: "" } }] }',
    'fail: the content to be "Bye", got no text, but a call of get',
  ],
  [
    'toolCall: get',
    'message: { tool_calls: [{ function: { name: get, arguments: "{" } }] }',
    'fail: a call of get with JSON arguments, got "{"',
  ],
  [
    'toolCall: { name: get, arguments: { a: 1 } }',
    'message: { tool_calls: [{ function: { name: get, arguments: \'{"a":2}\' } }] }',
    'fail: argument a of get to be 1, got 2 in {"a":2}',
  ],
  ['toolCall: { not: put }', 'message: { tool_calls: [{ function: { name: get, arguments: "" } }] }', 'pass'],
  ['toolCall: false', '', 'none: the response is not a chat reply'],
  ['toolCall: { not: get }', '', 'none: the response is not a chat reply'],
  ['answeredBy: a', '', 'none: the response is not a chat reply'],
  ['refused: true', 'message: { content: Hi }', 'fail: a refusal, got 200 with a chat reply'],
])('judges %s against the choice { %s }', (keys, choice, verdict) => {
  expect(verdictOf(evaluationOf(`${CHAT}, expect: { ${keys} }`, completion(choice)))).toBe(verdict);
});

it.each([
  ['maxTokens: 5', '', undefined, 'none: the response reports no usage'],
  [
    'maxTokens: 5',
    'usage: { total_tokens: 0 }',
    undefined,
    'warn: the response reports 0 tokens, so this provider does not count them and no limit can fail',
  ],
  ['maxTokens: 5', 'usage: { total_tokens: 5 }', undefined, 'pass'],
  ['maxTokens: 5', 'usage: { total_tokens: 6 }', undefined, 'fail: at most 5 tokens, got 6'],
  [
    'servedBy: a',
    '',
    undefined,
    'none: the response does not name its provider, and no declared identity can list the members of this route',
  ],
  ['servedBy: a', '', ['a'], 'pass'],
  ['servedBy: a', '', ['a', 'b'], 'fail: only the providers a, got a route that may also reach b'],
  ['servedBy: a', 'aisbf_failover: { used: { provider: a } }', undefined, 'pass'],
  ['servedBy: a', 'aisbf_failover: { used: { provider: b } }', ['a'], 'fail: only the providers a, got a response from b'],
])('judges %s against a completion with { %s } and the members %j', (keys, more, members, verdict) => {
  expect(verdictOf(evaluationOf(`${CHAT}, expect: { ${keys} }`, completion(HI, more), members))).toBe(verdict);
});

it.each([
  ['', 400, 'detail: bad', 'unmet-expectation: 400: bad'],
  ['', 403, 'error: Invalid authentication token', 'refused: 403: Invalid authentication token'],
  ['', 429, 'detail: later', 'rate-limited: 429: later'],
  ['', 500, 'detail: broken', 'unexpected-status: 500: broken'],
  ['', 200, 'choices: []', 'garbage: 200: the body is not a chat reply at choices'],
  ['status: 500', 500, '{}', 'pass'],
  ['refused: true', 401, '{}', 'pass'],
  ['refused: true', 403, '{}', 'pass'],
  ['refused: true', 500, 'detail: broken', 'unexpected-status: 500: broken'],
  ['refused: true', 400, 'detail: "Rotation \'x\' not found. Available: []"', 'pass'],
])('judges a chat that expects { %s } and gets %i with %s', (keys, status, body, verdict) => {
  const failure = evaluateStatus(lastStepOf(`${CHAT}, expect: { ${keys} }`).step, exchangeWith(POST_CHAT, json(body, status)));
  expect(failure ? `${failure.code}: ${failure.mismatch.received}` : 'pass').toBe(verdict);
});

it.each<[string | undefined, HttpRequest, HttpResponse]>([
  ['a whole response', GET, { ...text(''), incomplete: true }],
  ['a whole response', GET, { ...text(''), undecodable: true }],
  ['a stream', { ...POST_CHAT, chat: { ...DIRECT, stream: true } }, completion(HI)],
  [undefined, POST_CHAT, completion(HI)],
])('says what a response with status 200 lacks: %s', (expected, request, http) => {
  expect(evaluateStatus(lastStepOf(CHAT).step, exchangeWith(request, http))?.mismatch.expected).toBe(expected);
});

it.each([
  ['[200, 5xx]', true],
  ['429', true],
  ['404', false],
])('tells whether status: %s expects a provider to fail', (status, isExpected) => {
  expect(expectsProviderError(lastStepOf(`${CHAT}, expect: { status: ${status}, body: a }`).step)).toBe(isExpected);
});

it.each([
  ['null', {}, 'fail: a stream that the openai package can assemble, got one in which no chunk has a finish_reason'],
  [
    'null',
    { mayEndEarly: true },
    'fail: a stream that the openai package can assemble, got one in which no chunk has a finish_reason (this release of AISBF drops the last chunk of most provider types, but not of kilo)',
  ],
  ['null', { isOtherInference: true }, 'pass'],
  ['"stop"', {}, 'pass'],
] as const)('judges a stream with the finish reason %s of a chat with %j', (reason, traits, verdict) => {
  const body = `data: {"id":"c","choices":[{"index":0,"delta":{"role":"assistant","content":"Hi"},"finish_reason":${reason}}]}\n\n`;
  const http = { ...text(body), headers: { 'content-type': 'text/event-stream' } };
  expect(verdictOf(unassembledStream(exchangeWith({ ...POST_CHAT, chat: { ...DIRECT, ...traits } }, http)) ?? MET)).toBe(verdict);
});

it.each([
  ['b', 'get', 'pass'],
  ['a', 'get', 'warn: two tool calls have the same id, so the model cannot tell their results apart'],
  ['', 'get', 'warn: the call of get has no id, so an application cannot return its result'],
  ['b', 'put', 'warn: expected a call of an offered tool (get), got a call of put; add toolCall to make that a failure'],
])('judges a second tool call with the id %j and the name %s, without an expectation', (id, name, verdict) => {
  const calls = `{ id: a, function: { name: get, arguments: "" } }, { id: "${id}", function: { name: ${name}, arguments: "" } }`;
  const exchange = exchangeWith(
    { ...POST_CHAT, body: { tools: [{ function: { name: 'get' } }] } },
    completion(`message: { tool_calls: [${calls}] }`),
  );
  expect(verdictOf(allOf([evaluateCallIds(exchange), evaluateUnexpectedCalls(exchange)]))).toBe(verdict);
});

it.each([
  ['/api/u/shop/models', 403, 'pass'],
  [
    '/api/u/shopp/models',
    403,
    'warn: no identity has the username "shopp" (did you mean shop?), and a node rejects the path of an unknown user too',
  ],
  ['/api/u/stranger/models', 403, 'pass'],
  [
    '/api/v1/modles',
    404,
    'fail: a path that exists and is refused, got no such path (did you mean /api/v1/models?); if that is meant, write status: 404',
  ],
  [
    '/api/v1/modles',
    403,
    'warn: no supported release has the path /api/v1/modles (did you mean /api/v1/models?), so its 403 shows nothing; name a path that exists',
  ],
  ['/somewhere/else', 405, 'warn: /somewhere/else returns 405, so it may exist for nobody; if that is meant, write status: 405'],
  ['/somewhere/else', 403, 'pass'],
])('judges whether %s exists when it is rejected with %i', (path, status, verdict) => {
  expect(verdictOf(evaluateRejectedPath(exchangeWith({ ...GET, path }, text('{}', status)), specCluster))).toBe(verdict);
});

it.each([
  [
    '4xx',
    401,
    { model: 'a/b' },
    'no',
    'warn: the request has no valid messages, so even a permitted caller gets a 4xx; correct the request, or write status: 401 if that is meant',
  ],
  ['4xx', 403, { model: 'a/b', messages: [] }, 'no', 'pass'],
  [
    '4xx',
    422,
    {},
    'invalid',
    'warn: the node returned 422 (invalid), which even a permitted caller may get; correct the request, or write status: 422 if that is meant',
  ],
  ['4xx', 400, {}, "Rotation 'x' not found. Available: []", 'pass'],
  ['[4xx, 422]', 422, {}, 'invalid', 'pass'],
  ['403', 422, {}, 'invalid', 'pass'],
])('judges whether status: %s is about the caller, given %i for the chat %j', (accepted, status, body, detail, verdict) => {
  const { step } = lastStepOf(`${CHAT}, expect: { status: ${accepted} }`);
  const exchange = exchangeWith({ ...POST_CHAT, body }, text(JSON.stringify({ detail }), status));
  expect(verdictOf(allOf(step.expect.map((assertion) => evaluateRejectedRequest(assertion, exchange))))).toBe(verdict);
});

const callOf = (keys: string): StepCall => ({
  ...lastStepOf(keys),
  ctx: { cluster: specCluster, contract: contractFor('aisbf-0.99'), seed: 'a' },
  identity: 'probe',
  to: GET.to,
  variables: {},
  id: 'a',
  options: {},
});

it.each<[string, Record<string, string>, boolean]>([
  ['request: GET /', { accept: 'text/plain' }, true],
  ['request: GET /', { accept: 'text/plain', Authorization: 'wrong-token' }, false],
  ['request: GET /, expect: { status: 403, body: { contains: token } }', {}, false],
  ['request: GET /, expect: { json: { detail: a } }', {}, false],
  ['request: GET /, expect: { json: { a: 1, error: { exists: true } } }', {}, true],
  ['steps: [{ request: DELETE /a }, { request: GET / }]', {}, false],
])('warns of an unknown token unless %s with the headers %j intends it', (keys, headers, warns) => {
  const exchange = exchangeWith({ ...GET, headers }, json('error: Invalid authentication token', 403));
  expect(verdictOf(evaluateRejectedToken(callOf(keys), exchange))).toMatch(warns ? /did not recognise the token/ : /^pass$/);
});

it.each([
  ['', 200, 'error: bad', true],
  ['', 300, 'error: bad', false],
  ['', 200, 'success: false', true],
  ['', 200, 'success: true', false],
  ['', 200, 'result: { isError: true }', true],
  ['', 200, '[{ error: bad }]', false],
  ['', 200, '[{ jsonrpc: "2.0", error: bad }]', true],
  ['json: { success: false }', 200, 'success: false', false],
  ['json: { a: 1, error: { exists: false } }, schema: { type: object }', 200, 'success: false', true],
  ['schema: { required: [error] }', 200, 'error: bad', false],
])('warns only of an error that { %s } overlooks, given %i with %s', (keys, status, body, warns) => {
  const evaluation = evaluateErrorInBody(callOf(`request: GET /, expect: { ${keys} }`), exchangeWith(GET, json(body, status)));
  expect(verdictOf(evaluation)).toMatch(warns ? /the body reports the error/ : /^pass$/);
});

it('a rejection of a known user, or of a request without a token, gets no warning', () => {
  const exchanges = [
    exchangeWith(GET, json('error: User tokens cannot access global endpoints.', 403)),
    exchangeWith({ ...GET, bearer: { kind: 'none' } }, json('error: Missing or invalid Authorization header.', 401)),
  ];
  const call = callOf('request: GET /, expect: { status: 4xx }');
  for (const exchange of exchanges) {
    expect(evaluateRejectedToken(call, exchange)).toEqual(MET);
    expect(call.step.expect.map((assertion) => evaluateRejectedRequest(assertion, exchange))).toEqual([MET]);
  }
});

it('a baseline names the argument of a tool call that is wrong', () => {
  const response = completion(`message: { tool_calls: [{ function: { name: get, arguments: '{"a":2}' } }] }`);
  expect(conditionsIn(evaluationOf(`${CHAT}, expect: { toolCall: { name: get, arguments: { a: 1 } } }`, response))).toEqual(['a equals 1']);
});

it.each([
  [80, 'aaa)'],
  [81, '...'],
])('the advised pattern for a text of %i characters ends in %s', (length, ending) => {
  const word = 'a'.repeat(length);
  expect(verdictOf(evaluateValue(word, `" ${word}"`))).toContain(`${ending}\\s*$`);
});
