import { describe, expect, it } from 'vitest';
import { specCluster } from '../../../testing/specs/spec-cluster.js';
import type { Problem } from '../../cluster-file/problem.js';
import { specsOf } from './load-specs.js';

const load = (text: string) => specsOf(text, specCluster);
const firstStep = (keys: string) => load(`- { name: a, ${keys} }`)[0]?.steps[0];
const times = (count: number, line: (index: number) => string): string => Array.from({ length: count }, (_, index) => line(index)).join('');

it('each makes all combinations, fills in keys and values, and keeps types and run-time variables', () => {
  const specs = load(`- name: "{{path}} gives {{ code }}"
  each: { path: [a, b], code: [200, 404] }
  request: GET /{{path}}/{{unique}}
  expect:
    json:
      "{{path}}.code": "{{code}}"`);
  expect(specs.map(({ name }) => name)).toEqual(['a gives 200', 'a gives 404', 'b gives 200', 'b gives 404']);
  expect(specs[3]?.steps[0]).toMatchObject({
    action: { path: '/b/{{unique}}' },
    expect: [{ expression: 'b.code', matcher: { equals: 404 }, at: { line: 6, column: 24 } }],
  });
});

it('each also takes a list of combinations', () => {
  const specs = load('- { name: "{{who}}", each: [{ who: ops, code: 200 }, { who: bob, code: 403 }], as: "{{who}}", request: GET / }');
  expect(specs.map(({ identities }) => identities)).toEqual([['ops'], ['bob']]);
});

describe('defaults', () => {
  const [request, chat, store] = load(`
defaults:
  as: [ops, shop]
  on: nodes
  tags: smoke
  timeoutMs: 900
  headers: { X-App: shop }
  expect: { maxLatencyMs: 500, servedBy: alpha }
specs:
  - { name: request, request: GET /, tags: [fast], headers: { Accept: text/plain }, expect: { maxLatencyMs: 50 } }
  - { name: chat, as: bob, on: [nodes, balancer], passes: 2 of 3, cache: allow, chat: { model: a/b, prompt: Hi } }
  - { name: store, sql: SELECT 1, severity: warning, skip: not yet }`);

  it('are merged with the keys of a spec, which win', () => {
    expect(request).toMatchObject({ identities: ['ops', 'shop'], on: 'nodes', tags: ['smoke', 'fast'], severity: 'error' });
    expect(request?.steps).toMatchObject([
      { timeoutMs: 900, action: { headers: { 'x-app': 'shop', accept: 'text/plain' } }, expect: [{ limit: 50 }] },
    ]);
    expect(chat).toMatchObject({ identities: ['bob'], on: ['aisbf-1', 'aisbf-2', 'balancer'], passes: { needed: 2, attempts: 3 } });
    expect(chat?.steps).toMatchObject([
      {
        action: { allowsCache: true, fields: { messages: [{ role: 'user', content: 'Hi' }] } },
        expect: [{ limit: 500, at: { line: 8 } }, { providers: ['alpha'] }],
      },
    ]);
  });

  it('do not multiply a spec that sends no token', () => {
    expect(store).toMatchObject({ identities: ['nobody'], severity: 'warning', skip: 'not yet' });
  });
});

it.each([
  ['json: { a: [1] }', { equals: [1] }],
  ['json: { a: { total: 5 } }', { equals: { total: 5 } }],
  ['json: { a: { equals: { min: 5 } } }', { equals: { min: 5 } }],
  ['json: { a: { type: null, not: { length: 0 } } }', { type: 'null', not: { length: { equals: 0 } } }],
  ['headers: { X-Count: 5 }', { equals: '5' }],
])('%s is the matcher %j', (written, matcher) => {
  expect(firstStep(`request: GET /, expect: { ${written} }`)?.expect).toMatchObject([{ matcher }]);
});

it.each([
  ['2', { length: { equals: 2 } }],
  ['{ min: 1 }', { length: { min: 1 } }],
  ['{ not: 0 }', { not: { length: { equals: 0 } } }],
  ['[{ id: 1 }]', { equals: [{ id: 1 }] }],
])('rows: %s is the matcher %j', (written, matcher) => {
  expect(firstStep(`sql: SELECT 1, expect: { rows: ${written} }`)?.expect).toEqual([expect.objectContaining({ matcher })]);
});

it.each([
  ['request: OPTIONS /', 'read'],
  ['request: POST /mcp, as: ops, effect: read', 'read'],
  ['request: POST /api/v1/moderations, as: ops', 'spends'],
  ['request: DELETE /dashboard/api/rotation/x, as: desk', 'mutates'],
  ['request: GET /api/u/shop/models, as: shop, mayFreezeConfig: true', 'read'],
  ['request: GET /api/u/shop/models, as: bob', 'read'],
  ['request: GET /, headers: { Authorization: Bearer wrong-token, Cookie: "session={{unique}}" }', 'read'],
  [`sql: "SELECT 'update' FROM a"`, 'read'],
])('%s has the effect %s', (keys, effect) => expect(firstStep(keys)?.effect).toBe(effect));

const CHAT = 'as: ops, chat: { model: a/b, prompt: Hi }';

it.each([
  ['request: GET /, expect: { staus: 200 }', '1:40 [0].expect.staus: unknown key (did you mean status?)'],
  ['request: GET /, status: 200', 'status: belongs under expect'],
  ['request: GET /, expect: { json: { "a[": 1 } }', '1:48 [0].expect.json.a[: invalid JMESPath expression'],
  ['request: GET /, expect: { body: { matches: "(" } }', 'invalid regular expression: Unterminated group'],
  ['request: GET /, expect: { json: { a: { contain: x } } }', 'unknown condition (did you mean contains?)'],
  ['request: GET /, expect: { json: { a: { not: { gt: 1 } } } }', 'gt: unknown condition'],
  ['request: GET /, expect: { schema: { requierd: [a] } }', 'invalid JSON Schema: unknown keyword: "requierd"'],
  ['request: GET /, expect: { schema: modles }', 'unknown schema (did you mean models?)'],
  ['request: GET /, expect: { toolCall: a }', 'applies to chat steps only'],
  ['request: GET /, json: { a: 1 }', 'a GET request has no body'],
  ['request: GET http://a.test/', 'a spec holds no address'],
  ['request: GET /, as: opps', 'no identity has the id "opps" (did you mean ops?)'],
  ['request: GET /, on: aisbf-3', 'no node has the id "aisbf-3"'],
  ['request: GET /, passes: 4 of 3', 'such as 2 of 3'],
  ['request: GET /, within: 2', 'must be a duration with a unit'],
  ['request: GET /, each: { m: [1, 2] }', 'each makes several specs of one name; use {{m}}'],
  ['request: GET /{{node}}', '1:28 YAML reads these braces as a map'],
  ['request: GET /, query: { a: {{node}} }', '1:42 YAML reads these braces as a map'],
  ['request: "GET /{{uniqe}}"', 'unknown variable {{uniqe}} (did you mean unique?)'],
  ['request: "GET /{{username}}", as: [shop, ops]', 'needs an identity with a username, and ops has none'],
  ['steps: [{ request: "GET /{{id}}" }, { request: GET /, capture: { id: id } }]', '{{id}} is used before it is set'],
  ['steps: [{ request: GET / }], expect: { status: 200 }', 'belongs inside one of the steps'],
  ['request: POST /dashboard/api/rotation, as: shop', 'runs only as the dedicated test user, not as shop'],
  ['request: GET /, cleanup: [{ request: DELETE /a }]', 'not as nobody'],
  ['request: POST //api/v1/%65mbeddings, as: ops, effect: read', 'its effect is always spends'],
  ['request: "GET /api/u/{{username}}/models", as: [probe, shop]', 'freezes the configuration of shop'],
  ['sql: WITH a AS (SELECT 1) DELETE FROM b', 'must only read; remove DELETE'],
  ['sql: DROP TABLE a', 'must be one SELECT statement'],
  ['redis: { scan: a, ttl: b }', 'needs either scan or ttl'],
  ['as: ops, chat: { model: a/b, promt: Hi }', 'unknown key (did you mean prompt?)'],
  ['chat: { model: a/b, prompt: Hi }', 'as is missing'],
  [`${CHAT}, form: { a: b }`, 'does not apply to a chat step'],
  [`${CHAT}, expect: { maxFirstTokenMs: 5 }`, 'needs a stream'],
])('%s gives exactly one error', (keys, message) => {
  expect(() => firstStep(keys)).toThrow(message);
  expect(() => firstStep(keys)).toThrow(': 1 problem.');
});

it('a literal credential is refused, and not quoted', () => {
  const withToken = () => firstStep('request: GET /, headers: { authorization: Bearer 3bad4c0ffee }');
  expect(withToken).toThrow(/^(?!.*c0ffee).*name an identity with as/s);
});

it('a step needs its store in the cluster file', () => {
  const { mysql: _mysql, redis: _redis, ...cluster } = specCluster;
  const text = '- { name: a, steps: [{ sql: SELECT 1 }, { redis: { ttl: a } }] }';
  expect(() => specsOf(text, cluster)).toThrow(/needs mysql in the cluster file.*needs redis in the cluster file/s);
});

it.each(['', ' \n', '# Nothing yet.\n[]', '[]', 'specs: []'])('the file %j is refused as empty', (text) => {
  expect(() => load(text)).toThrow('the file holds no spec');
});

it('a dropped field and an environment variable are warnings', () => {
  const warnings: Problem[] = [];
  const text = `- { name: a, as: ops, chat: { model: a/b, prompt: "\${HOME}", response_format: { type: json_object } } }`;
  specsOf(text, specCluster, 'a.yaml', (warning) => warnings.push(warning));
  expect(warnings).toMatchObject([
    { file: 'a.yaml', path: '[0].chat.prompt', message: expect.stringContaining('not expanded') },
    { file: 'a.yaml', path: '[0].chat.response_format', message: expect.stringContaining('released nodes drop this field') },
  ]);
});

it('an anchor can be used by hundreds of specs, whose expectations point at it', () => {
  const specs = load(`x-ok: &ok\n  expect: { status: 200 }\nspecs:\n${times(300, (n) => `- { <<: *ok, name: s${n}, request: GET / }\n`)}`);
  expect(specs[299]?.steps[0]?.expect).toMatchObject([{ at: { line: 2, column: 21 } }]);
});

it.each([
  ['combinations', `each: { ${times(3, (n) => `v${n}: [${times(30, (value) => `${value},`)}],`)} }`, 'limit of 20000'],
  ['characters', `each: { v: [${'x'.repeat(100_000)}] }, body: "${'{{v}}'.repeat(10_000)}"`, 'limit of 50 MB'],
  ['attempts', 'passes: 1 of 101', 'limit of 100 attempts'],
])('too many %s are refused, with the limit', (_what, keys, message) =>
  expect(() => firstStep(`request: GET /, ${keys}`)).toThrow(message),
);

it('too many tests are refused, with the limit', () => {
  const nodes = Array.from({ length: 2_000 }, (_, index) => ({ id: `n${index}`, url: `http://n${index}.test` }));
  const text = times(51, (index) => `- { name: s${index}, as: [ops, bob], request: GET / }\n`);
  expect(() => specsOf(text, { ...specCluster, nodes })).toThrow('limit of 200000 tests');
});
