import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { clusterFileSchema } from '../../../packages/aisbf-check/src/cluster-file/cluster-schema.js';
import { ClusterFileError, loadCluster, type Problem } from '../../../packages/aisbf-check/src/cluster-file/load.js';
import * as schemas from '../../../packages/aisbf-check/src/specs/file/spec-schema.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { completion, type Received, type Reply, runSpecs, startCluster, stream } from './scripted-cluster.js';

/** YAML with `§` in place of the key's value, a value that passes, and one that must fail the test or be refused. */
type Row = readonly [yaml: string, right: string, wrong: string];
type Rows = Readonly<Record<string, Row>>;

const SLOW_MS = 100;
const CALL = { id: 'call-1', type: 'function', function: { name: 'get', arguments: '{}' } };

/** Returns what it received. A chat is answered with its own body. */
async function echo({ node, method, url, headers, body }: Received): Promise<Reply> {
  const text = String(body);
  if (`${url} ${text}`.includes('slow')) await sleep(SLOW_MS);
  if (!url.endsWith('/chat/completions'))
    return { json: { node, method, url, text, mark: headers['x-mark'] ?? 'none', one: 1, list: ['b', 'a'] } };
  if (text.includes('forbidden')) return { status: 403, json: { detail: 'Forbidden' } };
  const chat = JSON.parse(text);
  if (chat.stream) return stream([{ content: text }]);
  return completion({ content: text, ...(text.includes('call get') && { tool_calls: [CALL] }) }, { usage: { total_tokens: 5 } });
}

const GET = 'request: GET /echo';
const POST = 'request: POST /echo, effect: read';
const CHAT = 'as: ops, chat: { model: alpha/m, prompt: hi }';
const TOOLS = '[{ type: function, function: { name: get } }]';
const SENDS_A = 'expect: { json: { text: { contains: aaa } } }';
const ON_N1 = 'expect: { json: { node: n1 } }';
const AS_ALICE = 'request: "GET /{{username}}", expect: { json: { url: /alice } }';

const STEP: Rows = {
  chat: ['as: ops, chat: §', '{ model: alpha/m, prompt: hi }', '{ model: alpha/m, prompt: forbidden }'],
  request: ['request: §, expect: { json: { url: /a } }', 'GET /a', 'GET /b'],
  sql: ['sql: §, expect: { json: { "[0].n": 1 } }', 'SELECT 1 AS n', 'SELECT 2 AS n'],
  redis: ['redis: §, expect: { keys: 0 }', '{ scan: "none:*" }', '{ ttl: none }'],
  headers: [`${GET}, headers: §, expect: { json: { mark: a } }`, '{ x-mark: a }', '{ x-mark: b }'],
  query: [`${GET}, query: §, expect: { json: { url: "/echo?q=a" } }`, '{ q: a }', '{ q: b }'],
  json: [`${POST}, json: §, ${SENDS_A}`, '[aaa]', '[b]'],
  form: [`${POST}, form: §, ${SENDS_A}`, '{ q: aaa }', '{ q: b }'],
  multipart: [`${POST}, multipart: §, expect: { json: { text: { contains: xyz } } }`, '{ q: xyz }', '{ q: b }'],
  body: [`${POST}, body: §, ${SENDS_A}`, 'aaa', 'b'],
  as: [`as: §, ${AS_ALICE}`, 'alice', 'probe'],
  on: [`${GET}, on: §, ${ON_N1}`, 'n1', 'n2'],
  expect: [`${GET}, expect: §`, '{ status: 200 }', '{ status: 201 }'],
  capture: [`${GET}, capture: §`, '{ a: one }', '{ a: nothing }'],
  within: [`${GET}, within: §`, '1m', 'soon'],
  timeoutMs: ['request: GET /slow, timeoutMs: §', '60000', '1'],
  effect: ['request: POST /echo, effect: §', 'read', 'mutates'],
  cache: [`${CHAT}, cache: §, expect: { content: { contains: '"hi"' } }`, 'allow', 'never'],
  forceStream: [`${CHAT}, forceStream: §`, 'true', 'maybe'],
};

const OPTIONS: Rows = {
  tags: [`${GET}, tags: §`, '[a]', '[[a]]'],
  severity: [`${GET}, severity: §`, 'warning', 'low'],
  skip: [`${GET}, skip: §`, 'false', 'later'],
  passes: [`${GET}, passes: §`, '1 of 2', '3 of 2'],
  survives: [`${GET}, survives: §`, '[node]', '[flood]'],
  mayFreezeConfig: ['as: alice, request: GET /api/u/alice/models, mayFreezeConfig: §', 'true', 'false'],
  mayForwardToken: ['as: ops, request: "GET /api/v1/files?provider=alpha", mayForwardToken: §', 'true', 'false'],
};

const SPEC: Rows = {
  ...STEP,
  ...OPTIONS,
  name: [`${GET}, name: §`, 'a', '"{{a}}"'],
  each: ['each: §, request: "GET /{{p}}", expect: { json: { url: /a } }', '{ p: [a] }', '{ p: [b] }'],
  steps: ['steps: §', `[{ ${GET} }]`, `[{ ${GET} }, { ${GET}, expect: { status: 201 } }]`],
  cleanup: [`${GET}, cleanup: §`, `[{ ${GET} }]`, `[{ ${GET}, expect: { status: 201 } }]`],
};

const EXPECT: Rows = {
  status: [GET, '200', '404'],
  headers: [GET, '{ content-type: application/json }', '{ content-type: text/html }'],
  json: [GET, '{ one: 1 }', '{ one: 2 }'],
  body: [GET, '{ contains: echo }', '{ contains: other }'],
  schema: [GET, '{ type: object }', '{ type: array }'],
  maxLatencyMs: ['request: GET /slow', '60000', '1'],
  sameOnAllNodes: [GET, 'one', 'node'],
  rows: ['sql: SELECT 1', '1', '2'],
  keys: ['redis: { scan: "none:*" }', '0', '1'],
  ttl: ['redis: { ttl: none }', '{ exists: false }', '5'],
  content: [CHAT, '{ contains: hi }', '{ contains: bye }'],
  contentSchema: [CHAT, '{ type: object }', '{ type: array }'],
  contentJson: [CHAT, '{ model: alpha/m }', '{ model: beta/m }'],
  toolCall: [`as: ops, chat: { model: alpha/m, prompt: call get, tools: ${TOOLS} }`, 'get', 'false'],
  finishReason: [CHAT, 'stop', 'length'],
  servedBy: [CHAT, 'alpha', 'beta'],
  answeredBy: [CHAT, 'alpha', 'beta'],
  maxFirstTokenMs: ['as: ops, forceStream: true, chat: { model: alpha/m, prompt: slow, stream: true }', '60000', '1'],
  maxTokens: [CHAT, '5', '4'],
  refused: ['as: ops, chat: { model: alpha/m, prompt: forbidden }', 'true', 'false'],
};

const CONDITIONS: Rows = {
  equals: ['one: { equals: § }', '1', '2'],
  matches: ['url: { matches: § }', 'ch', 'x'],
  contains: ['list: { contains: § }', 'a', 'c'],
  oneOf: ['one: { oneOf: § }', '[1, 2]', '[2, 3]'],
  min: ['one: { min: § }', '1', '2'],
  max: ['one: { max: § }', '1', '0'],
  length: ['list: { length: § }', '2', '3'],
  type: ['one: { type: § }', 'number', 'string'],
  not: ['one: { not: § }', '2', '1'],
  exists: ['one: { exists: § }', 'true', 'false'],
  ignoreCase: ['url: { equals: /ECHO, ignoreCase: § }', 'true', 'false'],
};

const sent = (keys: string, expected: string): string => `as: ops, chat: { ${keys} }, expect: { contentJson: { ${expected} } }`;
const HI = 'model: alpha/m, prompt: hi';
const SAYS_HI = '"messages[0].content": { contains: hi }';

const nextTurn = (prompt: string, keys: string): string =>
  `as: ops, steps: [{ chat: { model: alpha/m, prompt: ${prompt}, tools: ${TOOLS} } }, { chat: { ${keys} }, expect: { content: { contains: shipped } } }]`;
const CHAT_KEYS: Rows = {
  file: [sent('file: §', SAYS_HI), 'request.json', 'app.yaml'],
  model: [sent('model: §, prompt: hi', 'model: alpha/m'), 'alpha/m', 'alpha/n'],
  prompt: [sent('model: alpha/m, prompt: §', SAYS_HI), 'hi', 'bye'],
  messages: [sent('model: alpha/m, messages: [{ role: user, content: § }]', SAYS_HI), 'hi', 'bye'],
  toolResults: [nextTurn('call get', 'toolResults: { get: § }'), 'shipped', 'lost'],
  reply: [nextTurn('hi', 'reply: §'), 'shipped', 'lost'],
  max_tokens: [sent(`${HI}, max_tokens: §`, 'max_tokens: 7'), '7', '8'],
  temperature: [sent(`${HI}, temperature: §`, 'temperature: 1'), '1', '0'],
  stream: [`forceStream: true, ${sent(`${HI}, stream: §`, 'stream: true')}`, 'true', 'false'],
  tools: [sent(`${HI}, tools: §`, 'tools: { length: 1 }'), TOOLS, '[]'],
  tool_choice: [sent(`${HI}, tools: ${TOOLS}, tool_choice: §`, 'tool_choice: auto'), 'auto', 'none'],
};

const ITEM: Rows = {
  id: [`${GET}, project: one, id: §`, 'a', '[a]'],
  request: ['request: §, project: url, value: /a', 'GET /a', 'GET /b'],
  as: ['as: §, request: "GET /{{username}}", project: url, value: /alice', 'alice', 'probe'],
  project: [`${GET}, project: §`, 'one', 'node'],
  expect: [`${GET}, project: one, expect: §`, 'agree', 'equal'],
  value: [`${GET}, project: one, value: §`, '1', '2'],
  sql: [`${GET}, project: list, sql: "SELECT 'a' UNION SELECT '§'"`, 'b', 'c'],
  mayFreezeConfig: ['as: alice, request: GET /api/u/alice/models, project: one, mayFreezeConfig: §', 'true', 'false'],
};

const ROUTE: Rows = {
  id: ['model: alpha/m, id: §', 'a', '[a]'],
  model: ['model: §', 'alpha/m', 'alpha/forbidden'],
  identities: ['model: alpha/m, identities: §', '[ops]', '[carol]'],
  expect: ['model: alpha/m, expect: §', '{ status: 200 }', '{ status: 403 }'],
  timeoutMs: ['model: alpha/slow, timeoutMs: §', '60000', '1'],
  survives: ['model: alpha/m, survives: §', '[node]', '[flood]'],
  forceStream: ['model: alpha/m, forceStream: §', 'false', 'maybe'],
};

const ROUTE_EXPECT: Rows = {
  status: ['status: §', '200', '403'],
  schema: ['schema: §', 'chat', 'models'],
  prompt: ['content: hello, prompt: §', 'hello', 'bye'],
  content: ['content: §', 'alpha', 'gamma'],
  maxLatencyMs: ['prompt: slow, maxLatencyMs: §', '60000', '1'],
  maxTokens: ['maxTokens: §', '5', '4'],
  streaming: [`content: '"stream":true', streaming: §`, 'true', 'false'],
};

interface Files {
  readonly specFile?: string;
  readonly clusterKeys?: string;
}

const withName = (key: string, yaml: string): string => (new RegExp(`, ${key}: \\S+$`).test(yaml) ? yaml : `${key}: x, ${yaml}`);
const spec = (yaml: string): Files => ({ specFile: `- { ${yaml.startsWith(`${GET}, name:`) ? '' : 'name: x, '}${yaml} }` });
const item = (yaml: string): Files => ({ clusterKeys: `consistency: [{ ${withName('id', yaml)} }]` });
const route = (yaml: string): Files => ({ clusterKeys: `routes: [{ ${withName('id', yaml)} }]` });
const withDefaults = (defaults: string, yaml: string): Files => ({
  specFile: `{ defaults: { ${defaults} }, specs: [{ name: x, ${yaml} }] }`,
});

/** Moves the key of a row from its spec to the defaults of the file. */
function asDefault(yaml: string, key: string, value: string): Files {
  const others = yaml.split(', ').filter((part) => part !== `${key}: ${value}`);
  return withDefaults(`${key}: ${value}`, others.join(', '));
}

const { routes, consistency } = clusterFileSchema().shape;
const routeSchema = routes.unwrap().element;
const defaultRows = Object.fromEntries(Object.entries(SPEC).filter(([key]) => key in schemas.defaultsSchema.shape));

type Place = readonly [name: string, shape: object, rows: Rows, filesOf: (yaml: string, key: string, value: string) => Files];

const PLACES: readonly Place[] = [
  ['a spec', schemas.specSchema.shape, SPEC, spec],
  ['a later step', schemas.stepSchema.shape, STEP, (yaml) => spec(`steps: [{ ${GET} }, { ${yaml} }]`)],
  ['defaults', schemas.defaultsSchema.shape, defaultRows, asDefault],
  ['expect', schemas.expectSchema.shape, EXPECT, (yaml, key, value) => spec(`${yaml}, expect: { ${key}: ${value} }`)],
  ['a matcher', schemas.conditionsSchema.shape, CONDITIONS, (yaml) => spec(`${GET}, expect: { json: { ${yaml} } }`)],
  ['a chat', schemas.chatSchema.shape, CHAT_KEYS, spec],
  ['a consistency item', consistency.unwrap().element.shape, ITEM, item],
  ['a route', routeSchema.shape, ROUTE, route],
  [
    "a route's expect",
    routeSchema.shape.expect.unwrap().shape,
    ROUTE_EXPECT,
    (yaml) => route(`model: alpha/m, forceStream: true, expect: { ${yaml} }`),
  ],
];

let lab: Lab;
beforeAll(async () => {
  lab = await startLab({ nodes: 1, engine: 'native' });
});
afterAll(() => lab?.stop());

const checks = allChecks.filter(({ id }) => ['specs', 'consistency', 'route-matrix', 'latency', 'cost'].includes(id));
const STORES = `mysql: { url: "\${AISBF_MYSQL_URL}" }
redis: { url: "\${AISBF_REDIS_URL}" }
require: [specs]
limits: { observeMs: 0 }`;
const PLAIN_SPEC = `- { name: x, ${GET} }`;
const files = { 'request.json': JSON.stringify({ model: 'alpha/m', messages: [{ role: 'user', content: 'hi' }] }) };

/** Returns `pass`, the line at which the files are refused, or the reason of a test that did not pass. */
async function outcomeOf({ specFile = PLAIN_SPEC, clusterKeys = '' }: Files): Promise<string> {
  try {
    const options = { clusterKeys: `${STORES}\n${clusterKeys}`, nodeIds: ['n1', 'n2'], files, env: lab.env, checks };
    const { results, exitCode } = await runSpecs(specFile, echo, { ...options, allow: ['spends'] });
    return exitCode === 0 ? 'pass' : `not passed: ${results.find(({ status }) => status !== 'pass')?.reason}`;
  } catch (error) {
    if (!(error instanceof ClusterFileError)) throw error;
    return `refused at line ${error.problems[0]?.line}: ${error.problems[0]?.message}`;
  }
}

const NOT_ACCEPTED = /^(not passed|refused at line \d+): /;

describe.each(PLACES)('the keys of %s', (_, shape, rows, filesOf) => {
  test.each(Object.keys(shape))('%s passes with a right value, and not with a wrong one', async (key) => {
    const row = rows[key];
    if (row === undefined) return expect.fail(`Add a row for the key ${key}.`);
    const [yaml, right, wrong] = row;
    const outcomeWith = (value: string) => outcomeOf(filesOf(yaml.replace('§', value), key, value));
    expect(await outcomeWith(right)).toBe('pass');
    expect(await outcomeWith(wrong)).toMatch(NOT_ACCEPTED);
  });
});

describe('a key that another key used to switch off', () => {
  test.each([
    'expect: agree, value: 2',
    'expect: agree, sql: SELECT 2',
    'expect: equal, value: 1, sql: SELECT 2',
    'expect: rows, sql: SELECT 1, value: 2',
  ])('is tested in an item with %s', async (keys) => {
    expect(await outcomeOf(item(`${GET}, project: one, ${keys}`))).toMatch(/^not passed: expected one /);
  });

  test.each([
    'status: 403, schema: chat',
    'status: 403, content: a',
    'status: 403, maxLatencyMs: 1',
    'status: 403, maxTokens: 1',
    'streaming: true, schema: models',
  ])('gets a warning in a route with %s', async (keys) => {
    const { clusterKeys = '' } = route(`model: alpha/forbidden, expect: { ${keys} }`);
    const { cluster, env } = await startCluster(`- { name: s, ${GET} }`, echo, { clusterKeys });
    const warnings: Problem[] = [];
    await loadCluster(cluster, env, undefined, (warning) => warnings.push(warning));
    expect(warnings).toMatchObject([
      { path: `routes[0].expect.${/, (\w+)/.exec(keys)?.[1]}`, message: expect.stringMatching(/^is not tested.*remove/) },
    ]);
  });

  test.each<readonly [string, Files]>([
    ['on', spec(`steps: [{ ${GET} }, { sql: SELECT 1, on: others }]`)],
    ['as', spec(`steps: [{ ${GET} }, { sql: SELECT 1, as: alice }]`)],
    ['as', spec('as: alice, sql: SELECT 1')],
    ['as', spec(`as: alice, steps: [{ ${GET}, as: ops }]`)],
    ['cache', spec(`cache: allow, steps: [{ ${GET} }]`)],
    ['cache', withDefaults('cache: allow', GET)],
    ['headers', withDefaults('headers: { x-mark: a }', CHAT)],
    ['content', withDefaults('expect: { content: a }', GET)],
  ])('gets a warning at %s in %j', async (key, { specFile = '' }) => {
    const { cluster, env } = await startCluster(specFile, echo, { clusterKeys: STORES });
    const warnings: Problem[] = [];
    await loadCluster(cluster, { ...env, ...lab.env }, undefined, (warning) => warnings.push(warning));
    expect(warnings).toMatchObject([
      { line: 1, path: expect.stringMatching(`${key}$`), message: expect.stringMatching(/no effect|tests nothing/) },
    ]);
  });
});
