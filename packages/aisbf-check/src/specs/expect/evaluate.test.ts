import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { specCluster } from '../../../testing/specs/spec-cluster.js';
import { capturedValue } from '../../contracts/captured-value.js';
import type { Response } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { SpecStep } from '../../model/spec.js';
import { specsOf } from '../file/load-specs.js';
import { evaluateCapture } from './captures.js';
import { evaluate, isOfResponse } from './evaluate.js';
import { allOf } from './mismatch.js';

const http = (json: unknown): Response => ({
  kind: 'http',
  status: 200,
  truncated: false,
  headersMs: 1,
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify(json),
});
const chat = (message: object, more = {}) =>
  http({ id: 'c', choices: [{ message: { role: 'assistant', ...message }, finish_reason: 'stop' }], ...more });
const calling = (...calls: readonly [string, object][]) =>
  chat({
    content: null,
    tool_calls: calls.map(([name, values]) => ({ id: 'a', type: 'function', function: { name, arguments: JSON.stringify(values) } })),
  });

function stepOf(keys: string, defaults = '', file?: string): SpecStep {
  const step = specsOf(`defaults: { expect: { ${defaults} } }\nspecs: [{ name: a, ${keys} }]`, specCluster, file)[0]?.steps[0];
  if (step === undefined) throw new Error('Failed to load the spec: it has no step.');
  return step;
}

/** Returns `pass`, or the kind of the outcome and its message. */
function outcomeOf({ action, expect: assertions, captures }: SpecStep, response: Response): string {
  const body = action.kind === 'chat' ? action.fields : {};
  const request: HttpRequest = {
    kind: 'http',
    key: 'k',
    effect: 'read',
    factors: {},
    to: { kind: 'balancer' },
    bearer: { kind: 'none' },
    method: 'POST',
    path: '/',
    body,
  };
  const observed = { request, response, durationMs: 100.2, variables: {}, schemas: {} };
  const outcome = allOf([
    ...assertions.filter(isOfResponse).map((one) => evaluate(one, observed)),
    ...captures.map((capture) => evaluateCapture(capture, response, capturedValue(capture.from, response) !== null)),
  ]);
  if (outcome.kind === 'met') return outcome.warning === undefined ? 'pass' : `warn: ${outcome.warning}`;
  return outcome.kind === 'mismatch' ? `fail: ${outcome.expected}, got ${outcome.received}` : `none: ${outcome.why}`;
}

const PASS = /^pass$/;
const CHAT = 'as: ops, chat: { model: a/b, prompt: hi }';
const HELLO = chat({ content: 'Hello from beta, order 4711' });
const LISTING = http({
  status: 'ok',
  count: 2,
  next: null,
  none: [],
  data: [
    { id: 'alpha/a', active: true },
    { id: 'beta/b', config: { api_key: 'x' } },
  ],
});

it.each([
  ['staus: { not: ok }', /^fail.*no field staus \(did you mean status\?\)/],
  ['"data[].idd": { not: { contains: beta/b } }', /^fail.*did you mean id/],
  ['"map(&idd, data)": { not: { contains: x } }', /^fail.*did you mean id/],
  ['data.id: { not: x }', /^fail.*did you mean \[\].id/],
  ['error: { not: timeout }', /^warn.*no field error \(only status.*exists: false/],
  ['error: null', /^warn/],
  ['"length(data[].idd)": 0', /^warn.*did you mean id/],
  ['"none[0].id": { not: 1 }', /^warn.*no item \[0\]/],
  [`'data[?id=="beta/b"]': { length: 0 }`, /^warn.*write 'beta\/b'/],
  [`'data[?id=="beta/b"]': { exists: false }`, /^warn/],
  ['"data[?active==false].active": []', /^warn.*`false`/],
  [`"data[?id=='gamma']": { length: 0 }`, PASS],
  [`"data[?id=='gamma'].id": { not: { contains: x } }`, /^warn.*filter/],
  [`"error || 'none'": { not: timeout }`, PASS],
  ['"none[].id": { not: { contains: x } }', PASS],
  ['next: null, none: { exists: true }, error: { exists: false }, "data[].key": { exists: false }', PASS],
  ['error: { not: { exists: true, contains: x } }', PASS],
  ['next: { exists: false }', /^fail/],
  ['"data[].active": { exists: false }', /^fail/],
  ['constructor: { exists: true }', /^fail/],
  ['"dta[].active": { exists: false }', /^warn.*did you mean data/],
  ['status: { not: [ok, degraded] }', /^fail: status not to be one of/],
  ['status: { not: [down, degraded] }, data: { not: [] }', PASS],
  ['status: [ok, degraded]', /^fail.*write oneOf/],
  ['status: { oneOf: [OK], ignoreCase: true }', PASS],
  ['count: { not: "2" }', /^warn.*without quotes/],
  ['count: { matches: "2" }', /^fail.*does not apply to a number/],
  ['data: { min: 1 }', /^fail.*length: \{ min: 1 \}/],
  ['"data[].id": { not: beta/b }', /^warn.*write contains/],
  ['"data[].id": { not: [beta/b, x] }', /^warn.*contains/],
  ['"data[].id": { not: { contains: beta } }', /^warn.*write matches/],
  ['"data[].id": { not: { contains: [beta/b, x] } }', /^fail.*any of/],
  ['"data[].id": { contains: [beta/b, alpha/a], not: { matches: ^openai/ } }', PASS],
  ['"data[].id": { not: { matches: ^beta/ } }', /^fail.*item \[1\]/],
  ['"data[].id": { matches: ^beta/ }', /^fail.*in every item/],
  ['none: { matches: a }', /^fail.*no item/],
  ['data: { not: { contains: beta/b } }', /^warn.*an item is a map/],
  ['data: { not: { contains: { idd: beta/b } } }', /^warn.*did you mean id/],
  ['"@": { contains: [status, data], not: { contains: token } }', PASS],
  ['"@": { not: { contains: api_key } }', /^warn.*further inside/],
  ['"@": { contains: ok }', /^fail.*the key "ok"/],
])('json: %s', (written, outcome) => {
  expect(outcomeOf(stepOf(`request: GET /, expect: { json: { ${written} } }`), LISTING)).toMatch(outcome);
});

it.each([
  ['content: { contains: [Hello, 4711], not: { contains: [sorry, cannot] } }', PASS],
  ['content: { contains: [Hello, sorry] }', /^fail.*"sorry" is missing/],
  ['content: { not: { contains: [sorry, BETA] }, ignoreCase: true }', /^fail/],
  ['content: { matches: ^hello, ignoreCase: true }', PASS],
  ['content: { matches: /hello/i }', /^fail.*ignoreCase: true/],
  ['content: { not: { matches: /hello/i } }', /^warn.*ignoreCase: true/],
  ['content: { not: { contains: /hello/i } }', /^warn.*write matches/],
  [String.raw`content: { not: { matches: "\bbeta\b" } }`, /^fail/],
  [String.raw`content: { not: { matches: '\AHello' } }`, /^warn/],
  [String.raw`content: { not: { matches: '\\d+' } }`, /^warn/],
  ['content: { not: [beta, sorry] }', /^warn.*contains/],
  ['content: { not: { contains: beta, matches: sorry } }', /^warn.*only if all of them hold/],
  ['headers: { content-tpye: { not: { contains: json } } }', /^warn.*did you mean content-type/],
  ['headers: { etag: null, server: { exists: false } }', PASS],
  ['schema: { properties: { chioces: { maxItems: 0 } } }', /^warn.*did you mean choices/],
  ['maxLatencyMs: 100', /^fail.*after 101 ms/],
  ['answeredBy: beta', /^none/],
  ['toolCall: false', PASS],
])('%s', (written, outcome) => {
  expect(outcomeOf(stepOf(`${CHAT}, expect: { ${written} }`), HELLO)).toMatch(outcome);
});

it.each([
  ['contentJson: { topic: billing, "items[0].n": { max: 2 } }', PASS],
  ['contentJson: { topic: shipping }', /^fail: topic in the answer to be "shipping", got "billing"/],
  ['contentJson: { topci: { not: billing } }', /^fail.*did you mean topic/],
  ['contentSchema: { properties: { topic: { const: shipping } } }', /\(topic must be "shipping"\)/],
])('%s', (written, outcome) => {
  const response = chat({ content: '{"topic":"billing","items":[{"n":2}]}' });
  expect(outcomeOf(stepOf(`${CHAT}, expect: { ${written} }`), response)).toMatch(outcome);
});

it.each([
  ['{ name: get, arguments: { id: 1 } }', 'get', PASS],
  ['{ not: get }', 'get', PASS],
  ['{ not: { name: get, arguments: { id: 1 } } }', 'get', /^fail/],
  ['{ not: get }', '{ not: put }', /^fail/],
  ['{ exactly: put }', '{ exactly: get }', PASS],
])('the default toolCall %s with %s', (inherited, own, outcome) => {
  const step = stepOf(`${CHAT}, expect: { toolCall: ${own} }`, `toolCall: ${inherited}`);
  expect(outcomeOf(step, calling(['get', { id: 1 }]))).toMatch(outcome);
});

it('a failure says what its shortened value hides', () => {
  const response = chat({ content: `${'a '.repeat(200)}sorry` });
  expect(outcomeOf(stepOf(`${CHAT}, expect: { content: { not: { matches: sorry } } }`), response)).toContain('at character 401');
});

it.each([
  ['beta', PASS],
  ['[alpha, gamma]', /^fail.*from beta$/],
])('answeredBy: %s after a failover to beta', (providers, outcome) => {
  const response = chat({ content: 'hi' }, { aisbf_failover: { used: { provider: 'beta' } } });
  expect(outcomeOf(stepOf(`${CHAT}, expect: { answeredBy: ${providers} }`), response)).toMatch(outcome);
});

it.each([
  ['{ max: 60 }', 5, PASS],
  ['{ max: 60 }', -2, /^fail.*no such key/],
  ['{ max: 60 }', -1, /^fail.*never expires/],
  ['{ not: { min: 60 } }', -1, /^fail/],
  ['{ not: -1 }', -2, /^warn/],
  ['{ exists: false }', -2, PASS],
  ['-1', -1, PASS],
])('ttl: %s of %i', (matcher, ttl, outcome) => {
  expect(outcomeOf(stepOf(`redis: { ttl: k }, expect: { ttl: ${matcher} }`), { kind: 'redis', ttl })).toMatch(outcome);
});

it.each([
  ['get', calling(['get', { id: 1 }]), PASS],
  ['get', calling(['get', {}]), /^fail.*required property 'id'/],
  ['get', calling(['get', { id: 1 }], ['get', { id: 'x' }]), /^fail.*id must be of type integer/],
  ['put', calling(['put', {}]), /^fail.*offered/],
  ['{ name: get, arguments: { ID: { not: 1 } } }', calling(['get', { id: 1 }]), /^fail.*did you mean id/],
  ['[get, get]', calling(['get', { id: 1 }]), /^fail: another call of get, got only/],
  ['[get, { name: get, arguments: { id: 1 } }]', calling(['get', { id: 1 }], ['get', { id: 2 }]), PASS],
  [
    '[{ name: get, arguments: { id: 1 } }, { name: get, arguments: { id: { max: 1 } } }]',
    calling(['get', { id: 1 }], ['get', { id: 2 }]),
    /^fail.*got 2/,
  ],
  ['{ exactly: get }', calling(['get', { id: 1 }]), PASS],
  ['{ exactly: get }', calling(['get', { id: 1 }], ['get', { id: 1 }]), /^fail.*2 calls of get/],
  ['{ exactly: [get] }', HELLO, /^fail: a call of get/],
  ['{ not: get }', HELLO, PASS],
  ['{ not: [put, get] }', calling(['get', { id: 1 }]), /^fail: no call of get/],
  ['[get, { not: { name: get, arguments: { id: { min: 2 } } } }]', calling(['get', { id: 1 }]), PASS],
  ['{ name: get, not: { name: get, arguments: { id: 2 } } }', calling(['get', { id: 1 }], ['get', { id: 2 }]), /^fail: no call/],
  ['{ not: { name: get, arguments: { ID: 1 } } }', calling(['get', { id: 1 }]), /^warn.*did you mean id/],
  ['{ not: { name: get, arguments: { id: "1" } } }', calling(['get', { id: 1 }]), /^warn.*without quotes/],
  ['false', calling(['get', { id: 1 }]), /^fail: no tool call/],
])('toolCall: %s (%#)', (expected, response, outcome) => {
  const tool =
    '{ type: function, function: { name: get, parameters: { required: [id], properties: { id: { type: integer, unit: x } } } } }';
  expect(
    outcomeOf(stepOf(`as: ops, chat: { model: a/b, prompt: hi, tools: [${tool}] }, expect: { toolCall: ${expected} }`), response),
  ).toMatch(outcome);
});

it.each([
  ['content: { not: { contains: beta } }', 'content: { contains: Hello }', /^fail/],
  ['content: { not: { contains: beta } }', 'content: { not: { matches: sorry } }', /^fail/],
  ['content: { length: { max: 3 } }', 'content: { length: { min: 1 } }', /^fail/],
  ['json: { id: { type: number } }', 'json: { id: c }', /^fail/],
  ['schema: { required: [usage] }', 'schema: { required: [id] }', /^fail/],
  ['content: { contains: Bye, ignoreCase: true }', 'content: { contains: Hello }', PASS],
  ['status: 404, maxLatencyMs: 1, toolCall: get', 'status: 200, maxLatencyMs: 500, toolCall: false', PASS],
])('the default %s with %s', (defaults, own, outcome) => {
  expect(outcomeOf(stepOf(`${CHAT}, expect: { ${own} }`, defaults), HELLO)).toMatch(outcome);
});

it.each([
  ['expect: { json: { v: { matches: SLOW } } }'],
  ['expect: { json: { "[v]": { not: { matches: SLOW } } } }'],
  ['expect: { schema: { properties: { v: { pattern: SLOW } } } }'],
  ['capture: { v: { json: v, matches: SLOW } }'],
])('a slow pattern is stopped in %s', { timeout: 60_000 }, (keys) => {
  const step = stepOf(`request: GET /, ${keys.replace('SLOW', () => "'^(a+)+$'")}`);
  expect(outcomeOf(step, http({ v: `${'a'.repeat(60)}!` }))).toMatch(/^none: Failed to apply.*\^\(a\+\)\+\$/);
});

it.each([
  [CHAT, String.raw`matches: 'order (\d+)$'`, '4711'],
  [CHAT, 'header: content-type, matches: j...', 'json'],
  [CHAT, 'matches: (x*)', null],
  ['request: GET /', `matches: '"id":"(.)"'`, 'c'],
])('%s captures with %s', (action, source, value) => {
  expect(stepOf(`${action}, capture: { v: { ${source} } }`).captures.map(({ from }) => capturedValue(from, HELLO))).toEqual([value]);
});

describe('files beside a spec', () => {
  function stepBeside(files: Record<string, string | Buffer>, keys: string): SpecStep {
    const folder = mkdtempSync(join(tmpdir(), 'aisbf-check-files-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), content);
    }
    return stepOf(keys, '', join(folder, 'a.yaml'));
  }

  it.each(['prompt: { file: p.txt }', 'messages: [{ role: user, content: { file: p.txt } }]'])('%s', (prompt) => {
    const { action } = stepBeside(
      { 'p.txt': '\ufeffHi\r\n{{city}}\r\n' },
      `as: ops, each: { city: [Rome] }, chat: { model: a/b, ${prompt} }`,
    );
    expect(action).toMatchObject({ fields: { messages: [{ role: 'user', content: 'Hi\nRome' }] } });
  });

  it.each([
    ['\n', 'is empty'],
    [Buffer.from('café au lait', 'latin1'), 'save it as UTF-8'],
    ['{{city}}', '{{lbraces}}city}}'],
  ])('refuses a prompt (%#)', (text, message) => {
    expect(() => stepBeside({ 'p.txt': text }, 'as: ops, chat: { model: a/b, prompt: { file: p.txt } }')).toThrow(message);
  });

  const schemas = {
    's/order.json': '{ "$id": "https://shop.example/order.json", "properties": { "default": { "$ref": "parts/all.yaml#/$defs/item" } } }',
    's/parts/all.yaml':
      '$defs: { id: { type: integer }, item: { properties: { id: { $ref: "#/$defs/id" }, order: { $ref: ../order.json } } } }',
  };

  it.each(['./s/order.json', '{ $ref: s/order.json }'])('follows $ref in a circle from %s', (schema) => {
    const step = stepBeside(schemas, `request: GET /, expect: { schema: ${schema} }`);
    const outcomeFor = (id: unknown) => outcomeOf(step, http({ default: { order: { default: { id } } } }));
    expect(outcomeFor(1)).toBe('pass');
    expect(outcomeFor('1')).toContain('must be of type integer');
  });

  it.each([
    ['{ requierd: [id] }', /in s\/b.yaml: unknown keyword: "requierd"/],
    ['{ type: text }', /in s\/b.yaml: type must be/],
    ['{ $ref: "c.yaml#/$defs/id" }', /in s\/c.yaml#\/\$defs\/id: unknown keyword: "minimun"/],
    ['{ $ref: "https://shop.example/a" }', /in s\/b.yaml is not fetched/],
  ])('names the file that holds %s', (mistake, message) => {
    const files = {
      's/a.yaml': 'properties: { first: { $ref: good.yaml }, second: { $ref: b.yaml } }',
      's/good.yaml': 'type: string',
      's/b.yaml': mistake,
      's/c.yaml': '$defs: { id: { minimun: 1 } }',
    };
    expect(() => stepBeside(files, 'request: GET /, expect: { schema: s/a.yaml }')).toThrow(message);
  });

  it.each([
    ['s/no.json', 'cannot read s/no.json'],
    ['s/order.json#/no', 'has nothing at #/no'],
    ['https://shop.example/a', 'is not fetched'],
  ])('refuses the reference %s', (reference, message) => {
    expect(() => stepBeside(schemas, `request: GET /, expect: { schema: { $ref: "${reference}" } }`)).toThrow(message);
  });
});

it.each([
  ['content: { notContains: x }', 'write not: { contains: ... }'],
  ['content: { not_matches: x }', 'write not: { matches: ... }'],
  ['json: { a: { doesNotContain: x } }', 'write not: { contains: ... }'],
  ['json: { a: { notEqual: x } }', 'write not: { equals: ... }'],
  ['json: { a: { notIn: [x] } }', 'write not: { oneOf: ... }'],
  ['content: { maxLength: 5 }', 'write length: { max: ... }'],
  ['noToolCall: true', 'write toolCall: false'],
  ['notServedBy: a', 'list what is allowed under servedBy'],
  ['minTokens: 5', 'only upper limits'],
])('the hint for %s does not mean the opposite', (keys, hint) => {
  expect(() => stepOf(`${CHAT}, expect: { ${keys} }`)).toThrow(hint);
});

it.each([
  ['a tool call', calling(['get', {}]), PASS],
  ['an empty reply', chat({ content: '' }), /^warn.*is empty/],
])('a ban on content warns only if the reply has nothing at all, given %s', (_, response, outcome) => {
  expect(outcomeOf(stepOf(`${CHAT}, expect: { content: { not: { contains: sorry } } }`), response)).toMatch(outcome);
});

it('a field whose name only contains "not" is compared as a value', () => {
  const step = stepOf('request: GET /, expect: { json: { item: { annotation: 1 } } }');
  expect(outcomeOf(step, http({ item: { annotation: 1 } }))).toMatch(PASS);
});
