import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { SPEC_CLUSTER_ENV, SPEC_CLUSTER_TEXT, specCluster } from '../../../testing/specs/spec-cluster.js';
import { parseCluster } from '../../cluster-file/load.js';
import { readYaml } from '../../cluster-file/yaml-source.js';
import { specsOf } from './load-specs.js';
import { readShortForms } from './read-short-forms.js';
import { SpecCollector } from './spec-collector.js';
import { testFilesOf } from './spec-entries.js';
import { looksLikeSpecFile, unnamedSpecsWarning } from './unnamed-files.js';

const clusterOf = (text: string) => parseCluster(text, { file: 'aisbf-check.yaml', env: SPEC_CLUSTER_ENV, readFile: () => '' });
const specWith = (keys: string, defaults = '') => `defaults: { ${defaults} }\nspecs: [{ name: a, ${keys} }]`;
const ONE_NODE = 'nodes: [{ id: n1, url: "http://n1.test" }]';
const CHAT = 'as: ops, chat: { model: a/b, prompt: Hi }';

/** Returns every error and warning, one on each line, or `ok`. */
function problemsOf(text: string, cluster = specCluster, file = 'a.yaml'): string {
  const collector = new SpecCollector(cluster);
  collector.addFile(file, text, process.cwd());
  const lines = collector.sources.flatMap((source) => [
    ...source.problems('errors').map(({ message }) => message),
    ...source.problems('warnings').map(({ message }) => `warn: ${message}`),
  ]);
  return lines.join('\n') || 'ok';
}

function folderWith(files: Readonly<Record<string, string | Buffer>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'aisbf-check-reading-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  return folder;
}

it.each([
  ['name: a', 'a spec file is a list; begin each spec with "- name:"'],
  ['{ name: a, specs: [{ name: a, request: GET / }] }', 'unknown key; use one of defaults, specs'],
  ['{ a: 1, b: 2 }', 'not a spec file; it must be a list of specs, or have the key specs. Move it, or exclude it with "!PATH" under specs'],
  ['spec: []', 'unknown key (did you mean specs?)'],
  ['defaults: {}', 'the file holds no spec; add one, or remove the file'],
  ['{ defaults: {}, spec: [] }', 'unknown key (did you mean specs?)'],
  ['[{ x-a: 1 }, { x-b: 1, name: a, request: GET / }]', 'ok'],
  ['[{}]', 'is missing: what does this spec demand?\nneeds one of chat, request, sql, redis'],
  ['[5]', 'must be a map (key: value), not a number'],
  [
    '[{ name: 5, request: GET / }, { name: 6, request: GET / }]',
    'must be a string, not a number; put it in quotes\nmust be a string, not a number; put it in quotes',
  ],
  ['[{ name: " ", request: GET / }]', 'must be one line of text'],
  ['[{ name: a, request: GET / }, { name: a, request: GET / }]', 'the spec at a.yaml:1 has the same name'],
  ['- { name: a, request: GET / }\n- { name: a, each: { v: [1] }, request: GET / }', 'the spec at a.yaml:1 has the same name'],
  [
    '{ defaults: { headers: { a: "{{uniqe}}" } }, specs: [{ name: a, request: GET / }] }',
    'unknown variable {{uniqe}} (did you mean unique?)',
  ],
  [
    '{ defaults: { expect: { body: "{{uniqe}}" } }, specs: [{ name: a, request: GET / }] }',
    'unknown variable {{uniqe}} (did you mean unique?)',
  ],
  [
    '{ recordedSpecs: true, specs: [{ name: a, request: GET /, expect: { schema: a.json } }] }',
    'unknown key; use one of defaults, specs\na spec from a run record may not name a file, so the file was not read',
  ],
])('checks the layout of the file %j', (text, problems) => {
  expect(problemsOf(text)).toBe(problems);
});

it.each([
  ['body: order #4711', 'warn: YAML cuts this text at the #; put the whole text in quotes, or write two spaces before a comment'],
  ['body: !important order', 'warn: YAML drops a first word that begins with !; put the whole text in quotes'],
  [`body: "\${TOKEN}"`, 'warn: environment variables are not expanded in specs, so this text is used as it is'],
  [`expect: { body: "\${TOKEN}" }`, 'ok'],
  [`expect: { body: "\${TOKEN} \${OTHER}" }`, 'warn: environment variables are not expanded in specs, so this text is used as it is'],
  ['json: #4711', 'warn: YAML cuts this text at the #; put the whole text in quotes, or write two spaces before a comment'],
  ['json: null #4711', 'ok'],
  ['body: order # a comment', 'ok'],
  ['json: { a: Hi, you }', 'warn: inside { }, YAML ends a text at a comma, and reads this as a key; put the whole text in quotes'],
  ['json: { a, b: null, c: "x" }', 'ok'],
  ['json: [{ zip: 007 }, 1.10, 1e3, 5, true, "007"]', "warn: YAML reads 007 as the number 7; for a text, write '007'"],
  [
    'json: 12345678901234567890',
    "warn: YAML reads 12345678901234567890 as the number 12345678901234567000; for a text, write '12345678901234567890'",
  ],
  ['each: { v: [{ a: 1, b: null }] }\njson: "{{v}}"', 'ok'],
  ['expect: { json: { a: { contains: 1.10 } } }', "warn: YAML reads 1.10 as the number 1.1; for a text, write '1.10'"],
  ['expect: { json: { a: { contains: { b: 1.10 } }, b: { contains: [5, True] } } }', 'ok'],
  [
    'expect:\n  body:\n    matches: |\n      a',
    'warn: the YAML block puts a line break into this pattern, so it matches only a text with that line break. Write the pattern on one line, in single quotes',
  ],
  ['expect: { body: { matches: "a\\n" }, json: { a: { matches: a } } }', 'ok'],
  ['each: { v: [1] }\nbody: "{{v.id}}"', 'a variable has no fields; give each value of {{v}} a variable of its own'],
  ['body: "{{v.id}} {{cachePrefix}} {{responsePrefix}}"', 'ok'],
  ['json: ["{{uniqe}}"]', 'unknown variable {{uniqe}} (did you mean unique?)'],
  [
    'each: { a-b: [1], node: [1] }',
    'not a valid variable name; use letters, digits and _\n{{node}} has a value already; choose another name',
  ],
  ['each: { v: 5 }', 'must be a list, not a number'],
  [
    'headers: { a b: c, connection: close, x-a: "a\\nb" }',
    'not a valid header name\nthe HTTP client sets this header; remove it\na header cannot hold line breaks or characters outside Latin-1',
  ],
  [
    'headers: { cookie: "a=wrong; b=c0ffee" }',
    'a spec file holds no credential; name an identity with as, or use a captured {{variable}}. To test a rejection, write a made-up value such as wrong-token',
  ],
  ['on: [all, aisbf-1]', '"all" cannot be combined with other targets'],
  ['on: others', '"others" refers to the node of the first step, so only a later step can use it'],
  ['on: [5]', 'must be a string, not a number; put it in quotes'],
  ['within: 0s', 'must be a duration with a unit, such as 500ms, 2s or 1m'],
  ['within: 10m\npasses: 100 of 100', 'ok'],
  [
    'capture: { a-b: a, node: a }',
    'not a valid variable name; use letters, digits and _\n{{node}} has a value already; choose another name',
  ],
  [
    'capture: { a: { matches: "(" }, b: { matches: "{{node}}" } }',
    'invalid regular expression: Unterminated group\nthe pattern of a capture can use only the variables of each',
  ],
  ['capture: { a: {}, b: { json: a, header: b } }', 'needs either json or header\nneeds either json or header'],
  ['cache: allow', 'does not apply to a request step'],
])('checks a request with %j', (lines, problems) => {
  expect(problemsOf(`- name: a\n  as: probe\n  request: POST /\n  ${lines.replaceAll('\n', '\n  ')}\n`)).toBe(problems);
});

it.each([
  ['request: GET health', 'not a valid request; write METHOD /path, such as GET /health'],
  ['request: FETCH /', 'unknown method; use one of GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS'],
  ['request: GET /a b', 'a path cannot hold spaces; write %20, or put parameters under query'],
  ['request: "GET /{username}"', 'a variable of a spec has two braces; write {{username}}'],
  ['reqest: GET /', 'unknown key (did you mean request?)'],
  ['reqest: GET /, expect: { status: 200 }', 'unknown key (did you mean request?)'],
  ['request: GET /, on: elsewhere', 'no node has the id "elsewhere"; use one of "all", "nodes", "balancer", "aisbf-1", "aisbf-2"'],
  ['redis: 5', 'must be a map (key: value), not a number'],
  ['steps: [5]', 'must be a map (key: value), not a number'],
  ['steps: [], on: nodes', 'must not be empty'],
  ['sql: SELECT 1, on: nodes', 'does not apply; sql and redis steps go to no node'],
  ['sql: SELECT 1, capture: { a: { header: b } }', 'only a chat or a request has headers'],
  [
    'redis: { scan: a }, expect: { status: 200 }',
    'applies to chat and request steps only; this redis scan step can expect keys, json, schema, maxLatencyMs',
  ],
  ['on: nodes, steps: [{ request: GET /, on: balancer }]', 'the first step runs where its spec does; keep only one of the two on keys'],
  ['on: nodes, steps: [{ request: GET /, on: same }, { sql: SELECT 1 }]', 'ok'],
  ['steps: [{ request: GET /, capture: { v: v } }, { request: "GET /{{v}}" }]', 'ok'],
  ['as: shop, request: GET /api/u/shop/rotations', 'ok'],
  ['as: shop, request: HEAD /api/u/shop/models', 'ok'],
  ['as: probe, request: GET /api/u/probe/models', 'ok'],
  ['request: POST /mcp, as: ops, body: "{}", effect: read', 'ok'],
  ['as: ops, chat: 5', 'must be a map (key: value), not a number; write chat: { model: ROUTE, prompt: TEXT }'],
  [
    'as: ops, chat: { model: a/b, prompt: Hi }, expect: { staus: 200, body: [a] }',
    'unknown key (did you mean status?)\na text never equals a list; write { oneOf: [...] }',
  ],
])('checks the spec %s', (keys, problems) => {
  expect(problemsOf(specWith(keys))).toBe(problems);
});

it.each([
  ['headers: { a b: c }', 'not a valid header name'],
  ['body: { json: a }', 'unknown condition; for the fields of JSON, write json under expect'],
  ['content: { not: null }', "warn: a text is never null; write exists: true, or not: 'null' for that word"],
  ['json: {}', 'warn: this is empty, so it tests nothing'],
  ['notRefused: true', 'unknown key; remove it: without refused, the chat must succeed'],
  ['toolCall: true, body: [a]', 'must be a call, a list of calls, or false\na text never equals a list; write { oneOf: [...] }'],
  ['toolCall: null', 'must be a call, a list of calls, or false'],
  ['toolCall: { arguments: { a: 1 } }', 'is missing: which tool is called?'],
  ['toolCall: { name: a, exactly: b }', 'list every call under exactly, and none beside it'],
  ['toolCall: false', 'warn: the chat offers no tool, so none can be called; add tools'],
  ['toolCall: { not: get }', 'warn: the chat does not offer get, so the model is unlikely to call it; add it to tools'],
  ['refused: true, content: a', 'a refused chat has no reply; remove either this key or refused'],
  ['body: { ne: a, excludes: b }', 'unknown condition; write not: { equals: ... }\nunknown condition; write not: { contains: ... }'],
  [
    'json: { a: { min: 1, maxx: 2 }, b: { lists: 1 } }',
    'unknown condition (did you mean max?). To compare with a map, write { equals: MAP }',
  ],
  ['body: { ignoreCase: true }', 'needs one of the conditions equals, matches, contains, oneOf, min, max, length, type, not, exists'],
  ['json: { a: { min: 2, max: 1 }, b: { min: 1, max: 1 } }', 'is greater than max, so no value can pass'],
  ['contentSchema: order', 'unknown schema; write a JSON Schema or the path of a file'],
  ['schema: models', 'ok'],
  ['maxtokens: 5', 'unknown key (did you mean maxTokens?)'],
])('checks the expectation %s', (keys, problems) => {
  expect(problemsOf(specWith(`${CHAT}, expect: { ${keys} }`))).toBe(problems);
});

it.each([
  ['{ not: get_order }', '{ not: refund }', 'ok'],
  ['false', '{ not: get_ordr }', 'warn: the chat does not offer get_ordr, so the model is unlikely to call it (did you mean get_order?)'],
])('checks the ban %s and the default ban %s against the offered tools', (own, inherited, problems) => {
  const chat = 'model: a/b, prompt: Hi, tools: [{ function: { name: get_order } }, { function: { name: put } }]';
  expect(problemsOf(specWith(`as: ops, chat: { ${chat} }, expect: { toolCall: ${own} }`, `expect: { toolCall: ${inherited} }`))).toBe(
    problems,
  );
});

const withModels = clusterOf(`${SPEC_CLUSTER_TEXT}routes: [a/large-turbo, a/gpt-4o, a/small, a/smaller, a/smalls]`);

it.each([
  ['model: a/large-trubo, prompt: Hi', 'warn: did you mean a/large-turbo? If this is another model, list it under routes too'],
  ['model: a/lrage-trubo, prompt: Hi', 'ok'],
  ['model: a/large-vision, prompt: Hi', 'ok'],
  ['model: a/gpt-4, prompt: Hi', 'ok'],
  ['model: a/small, prompt: Hi', 'ok'],
  [
    'model: small, prompt: Hi',
    'not a model name; write autoselect/ID, rotation/ID, user-provider/ID, user-rotation/ID, user-autoselect/ID or PROVIDER/MODEL; your application must send the same name',
  ],
  ['model: "{{node}}", prompt: Hi', 'ok'],
  ['prompt: Hi', 'is missing: which route does the chat call?'],
  ['model: a/b', 'is missing: add prompt or messages'],
  ['model: a/b, prompt: Hi, messages: [{ role: user }]', 'write prompt or messages, not both'],
  ['model: a/b, messages: [Hi]', 'must be a message such as { role: user, content: Hi }, or "{{NAME}}" for a captured message'],
  ['model: a/b, prompt: "file://a.txt"', 'warn: this text is sent as it is; to send a file, write { file: PATH }'],
  [
    'model: a/b, prompt: Hi, files: [a]',
    'warn: released nodes drop this field, so no provider sees it; they pass on model, messages, max_tokens, temperature, stream, tools, tool_choice',
  ],
  ['model: a/b, prompt: Hi, seed: null, stream_options: { include_usage: true }', 'ok'],
  ['model: a/b, prompt: Hi, temprature: null', 'unknown key (did you mean temperature?)'],
  ...['{ role: user, text: Hi }', '{ role: assistant, parts: [Hi] }', '{ role: system, content: null, parts: [Hi] }'].map((message) => [
    `model: a/b, messages: [{ role: user, content: Hi }, ${message}]`,
    'warn: messages[1] has no content, so the model gets no text from it; write its text under content',
  ]),
  ['model: a/b, messages: [{ role: user, content: Hi, parts: [Hi] }, { role: assistant, tool_calls: [] }, { role: tool }]', 'ok'],
  ['model: a/b, prompt: Hi, within: 1s', 'belongs beside chat, not inside it'],
  [
    'model: a/b, prompt: { file: missing.txt }, tools: { file: missing.json }',
    'cannot read missing.txt: there is no such file\ncannot read missing.json: there is no such file',
  ],
])('checks the chat %s', (keys, problems) => {
  expect(problemsOf(specWith(`as: ops, chat: { ${keys} }`), withModels)).toBe(problems);
});

it.each([
  ['request: GET /, on: balancer', 'the cluster file declares no balancer; add entry there'],
  [
    'request: GET /, as: ops',
    'no identity has the id "ops"; add it under identities in the cluster file, or write "nobody" to send no token',
  ],
  ['request: "GET /{{cachePrefix}}"', '{{cachePrefix}} needs redis in the cluster file'],
  [
    'request: DELETE /a',
    'may change the cluster, so it runs only as the dedicated test user, not as nobody; mark one with harness: true in the cluster file. If it changes nothing, add effect: read',
  ],
])('says what a minimal cluster file lacks for %s', (keys, problems) => {
  expect(problemsOf(specWith(keys), clusterOf(ONE_NODE))).toBe(problems);
});

it.each([
  [
    'chat: { file: f.yaml }',
    '[]',
    'f.yaml:1:1 not a chat request; it is a list. Keep one request, or write messages: { file: PATH } for a list of messages',
  ],
  ['chat: { file: f.yaml }', '5', 'f.yaml:1:1 not a chat request; it must be a map with model and messages'],
  ['chat: { file: f.yaml }', 'model: a/b', 'f.yaml:1:1 not a chat request; it has no messages'],
  ['chat: { file: f.yaml, prompt: Hi }', 'model: a/b', 'ok'],
  ['chat: { file: f.yaml, prompt: Hi }', '{ model: a/b, max_tokens: -1 }', 'ok'],
  ['chat: { file: f.yaml, prompt: Hi }', '{ model: a/b, max_tokens: 1.5 }', 'f.yaml:1:27 max_tokens must be a whole number'],
  ['chat: { file: f.yaml, prompt: Hi }', '{ model: a/b, max_tokens: many }', 'f.yaml:1:27 max_tokens must be a whole number'],
  ['chat: { file: f.yaml, prompt: Hi }', '{ model: a/b, choices: [] }', 'f.yaml:1:1 not a chat request; it is a response'],
  ['chat: { file: f.yaml }', 'model: café', 'f.yaml is not a text in UTF-8, or in UTF-16 with a byte order mark; save it as UTF-8'],
  ['chat: { model: a/b, messages: { file: f.yaml } }', 'role: user', 'f.yaml:1:1 the file must be a list, not a map (key: value)'],
  [
    'chat: { file: f.yaml }',
    '{ model: a/b, messages: [{ role: user, parts: [Hi] }] }',
    'warn: messages[0] has no content, so the model gets no text from it; write its text under content',
  ],
  ['chat: { file: f.yaml }', 'body: { messages: [] }', 'f.yaml:1:1 not a chat request; keep only the request that is at .body'],
  [
    'request: GET /, expect: { schema: f.yaml }',
    '{ type: json_schema, json_schema: { name: a, schema: { type: object } } }',
    'f.yaml is no JSON Schema, but holds one; keep only what is under json_schema.schema',
  ],
  ['request: GET /, expect: { schema: f.yaml }', '{ properties: { schema: { type: object } } }', 'ok'],
  ['request: GET /, expect: { schema: { file: f.yaml } }', '5', 'f.yaml holds no JSON Schema'],
  [
    'request: GET /, expect: { schema: f.yaml }',
    '{ a: 1, a: 2 }',
    'f.yaml:1:9 is not valid JSON or YAML: duplicate key; remove one of the two',
  ],
  ['request: GET /, expect: { schema: { $ref: missing.yaml#/a } }', '{}', 'cannot read missing.yaml: there is no such file'],
  ['request: GET /, expect: { schema: { allOf: [{ $ref: f.yaml }] } }', '{ const: { $ref: missing.yaml } }', 'ok'],
  [
    'request: GET /, expect: { schema: { $ref: f.yaml } }',
    '$ref: "#/a"',
    'invalid JSON Schema: f.yaml has nothing at #/a, which a $ref in f.yaml names',
  ],
])('checks %s when that Latin-1 file holds %s', (keys, content, problems) => {
  const folder = folderWith({ 'f.yaml': Buffer.from(content, 'latin1') });
  expect(problemsOf(specWith(`as: ops, ${keys}`), specCluster, join(folder, 'a.yaml'))).toBe(problems);
});

it.each([
  [100, 'it is a list'],
  [101, 'limit of 100 levels'],
])('rejects a request file that is %i lists deep with "%s"', (depth, message) => {
  const folder = folderWith({ 'f.json': '['.repeat(depth) + ']'.repeat(depth) });
  expect(problemsOf(specWith('as: ops, chat: { file: f.json }'), specCluster, join(folder, 'a.yaml'))).toContain(message);
});

it('a name may have 300 characters and no more', () => {
  const problems = [300, 301].map((length) => problemsOf(`- { name: ${'a'.repeat(length)}, request: GET / }`));
  expect(problems).toEqual(['ok', 'exceeds the limit of 300 characters']);
});

it('a step that sends a file is marked as such', () => {
  const file = join(folderWith({ 'p.txt': 'Hi' }), 'a.yaml');
  const [spec] = specsOf(specWith(`steps: [{ ${CHAT} }, { as: ops, chat: { model: a/b, prompt: { file: p.txt } } }]`), specCluster, file);
  expect(spec?.steps.map(({ sendsFile }) => sendsFile)).toEqual([undefined, true]);
});

it.each<[string, object]>([
  ['request: GET /, on: all, skip: true', { on: 'all', skip: 'the spec says skip: true' }],
  ['request: GET /, on: nodes', { on: 'nodes' }],
  [
    'steps: [{ request: GET /, on: balancer }, { request: GET /, on: all }, { request: GET /, on: nodes }]',
    { on: ['balancer'], steps: [{ on: 'same' }, { on: ['aisbf-1', 'aisbf-2', 'balancer'] }, { on: 'nodes' }] },
  ],
  ['steps: [{ request: GET /, as: bob }, { sql: SELECT 1 }]', { identities: ['bob'] }],
  ['steps: [{ request: GET /, as: bob }, { request: GET / }]', { identities: ['probe'] }],
  ['request: POST /, json: { zip: [007] }', { warnings: [{ message: expect.stringContaining('under "zip", YAML reads 007') }] }],
  [
    'request: POST /, form: { a: 007 }, query: { b: True }',
    { steps: [{ action: { body: { fields: { a: '007' } }, query: { b: 'True' } } }] },
  ],
  ['request: POST /, each: { v: [007], w: [[1]] }, body: "{{v}} {{w}}"', { steps: [{ action: { body: { text: '007 [1]' } } }] }],
  ['request: GET /, each: { v: [{ a: 007 }] }, query: "{{v}}"', { steps: [{ action: { query: { a: '007' } } }] }],
  ['request: GET /, expect: { body: { contains: [007] } }', { steps: [{ expect: [{ matcher: { contains: ['007'] } }] }] }],
  [
    'request: GET /, expect: { sameOnAllNodes: true, body: a,\n  status: 200 }',
    { steps: [{ expect: [{ expression: '@' }, { kind: 'body' }, { kind: 'status' }] }] },
  ],
  [`cache: allow, steps: [{ ${CHAT} }]`, { steps: [{ action: { allowsCache: true } }] }],
  [`steps: [{ ${CHAT}, cache: allow }]`, { steps: [{ action: { allowsCache: true } }] }],
])('reads what %j says', (keys, spec) => {
  expect(specsOf(specWith(keys, 'as: probe'), specCluster)).toMatchObject([spec]);
});

it.each([
  ['refused: true', 'status: 200, content: a, maxLatencyMs: 5', 'refused, maxLatencyMs'],
  ['status: 404, body: a', 'content: a, schema: { type: object }', 'status, body, schema'],
  ['status: 404, schema: { type: array }', 'schema: { type: object }', 'status, schema'],
  ['status: [200, 404]', 'content: a, rows: 1', 'status, content'],
  ['json: { a: 1 }', 'json: { b: 1 }', 'json, json'],
  ['content: { length: 1, not: a }', 'content: { length: 2, not: b }', 'content'],
  ['content: a', 'content: { length: 2 }', 'content, content'],
  ['toolCall: { name: get, arguments: { a: 1 } }', 'toolCall: { name: get, arguments: { a: 2 } }', 'toolCall'],
  ['toolCall: get', 'toolCall: { name: get, arguments: { a: 2 } }', 'toolCall, toolCall'],
  ['toolCall: get', 'toolCall: { not: put }', 'toolCall, forbiddenToolCall'],
  ['content: a', 'toolCall: false', 'content, noToolCall'],
])('%s keeps only the compatible defaults of %s', (own, inherited, kinds) => {
  const [spec] = specsOf(specWith(`${CHAT}, expect: { ${own} }`, `expect: { ${inherited} }`), specCluster);
  expect(spec?.steps[0]?.expect.map(({ kind }) => kind).join(', ')).toBe(kinds);
});

it('a route keeps its line when the routes before it are left out', () => {
  const text = `routes:\n- { id: one, model: a/b }\n- a/c\n- { id: two, model: a/b }\n${SPEC_CLUSTER_TEXT}`;
  const cluster = clusterOf(text);
  const routes = cluster.routes.filter(({ id }) => id === 'two');
  expect(readShortForms({ file: 'a.yaml', yaml: readYaml(text), cwd: '.' }, { ...cluster, routes })).toMatchObject([{ at: { line: 4 } }]);
});

it.each([
  ['specs: [a.yaml]', 'a.yaml'],
  ['specs: [a.txt]', 'a.txt'],
  ['specs: []', 'cluster.yaml'],
  ['specs: [a.yaml, { name: b }]', 'cluster.yaml, a.yaml'],
  ['specs: [a.yaml]\nroutes: [a/b]', 'cluster.yaml, a.yaml'],
])('lists the files that declare tests, given %j', async (keys, names) => {
  const folder = folderWith({ 'cluster.yaml': `${ONE_NODE}\n${keys}`, 'a.yaml': '', 'a.txt': '' });
  const { files } = await testFilesOf(join(folder, 'cluster.yaml'));
  expect(files.map((file) => basename(file)).join(', ')).toBe(names);
});

it.each([
  ['- { name: a, chat: {} }\n- x-a: 1', true],
  ['specs: [{ name: a, steps: [{ redis: {} }] }]', true],
  ['- { name: a, sql: SELECT 1 }', true],
  ['- { request: GET / }', false],
  ['- { name: a, steps: [{ run: make }] }', false],
  ['{ nodes: [], specs: [{ name: a, request: GET / }] }', false],
])('tells whether %j is a spec file', async (text, isSpecFile) => {
  expect(await looksLikeSpecFile(join(folderWith({ 'a.yaml': text }), 'a.yaml'))).toBe(isSpecFile);
});

it.each([
  [0, /^no warning$/],
  [5, /4.yaml are not run/],
  [6, /4.yaml and 1 more are not run/],
])('names at most 5 of %i forgotten spec files', async (length, message) => {
  const specs = Array.from({ length }, (_, index) => [`specs/${index}.yaml`, '- { name: a, request: GET / }']);
  const folder = folderWith({ 'cluster.yaml': ONE_NODE, ...Object.fromEntries(specs) });
  expect((await unnamedSpecsWarning('cluster.yaml', folder)) ?? 'no warning').toMatch(message);
});

it.each([
  ['all', 1_999, 'ok'],
  ['all', 2_000, 'limit of 200000 tests'],
  ['nodes', 2_000, 'ok'],
  ['nodes', 2_001, 'limit of 200000 tests'],
])('counts the tests of 100 identities on: %s with %i nodes and a balancer', (on, length, message) => {
  const nodes = Array.from({ length }, (_, index) => ({ id: `n${index}`, url: `http://n${index}.test` }));
  const ids = Array.from({ length: 100 }, (_, index) => `user${index}`);
  const identities = specCluster.identities.slice(0, 1).flatMap((identity) => ids.map((id) => ({ ...identity, id })));
  expect(problemsOf(specWith(`request: GET /, on: ${on}, as: [${ids.join()}]`), { ...specCluster, nodes, identities })).toContain(message);
});

it('a prompt file with a NUL character is not a text', () => {
  const file = join(folderWith({ 'p.txt': 'Hello\0there' }), 'a.yaml');
  expect(problemsOf(specWith('as: ops, chat: { model: a/b, prompt: { file: p.txt } }'), specCluster, file)).toContain('is not a text');
});

it.each([
  ['{ zip: 01234 }', "warn: YAML reads 01234 as the number 1234; for a text, write '01234'"],
  ['01234', "warn: YAML reads 01234 as the number 1234; for a text, write '01234'"],
  ['{ id: 4711, total: 19.90, zip: "01234" }', 'ok'],
  ['{ file: order.json }', expect.stringMatching(/^warn: no file is read here/)],
  ['{ file: report.pdf, pages: 3 }', 'ok'],
])('the tool result %s gives %s', (result, problems) => {
  const first = 'chat: { model: a/b, prompt: Hi, tools: [{ type: function, function: { name: get } }] }';
  expect(problemsOf(specWith(`as: ops, steps: [{ ${first} }, { chat: { toolResults: { get: ${result} } } }]`))).toEqual(problems);
});
