import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadClusterWithoutSecrets } from 'aisbf-check/runs';
import type { ScriptRule } from 'fake-aisbf/upstreams';
import { expect, test } from 'vitest';
import { previewOf } from './expected-responses.js';
import { unscriptedExpectations } from './unscripted.js';
import { planLabFor } from './user-lab.js';

const CLUSTER = `
entry: { url: "\${SCHEME}://lb.invalid" }
nodes: ["\${NODE}", { id: second, url: "http://\${HOST}:\${PORT}", drain: { reason: repair, expires: 2999-01-01 } }]
identities:
  - { id: shop, username: shop-app, token: { file: missing.txt } }
  - { username: bob, token: "\${BOB}" }
  - { id: root, kind: dashboard, username: admin, password: "\${ROOT}" }
mysql: { url: "mysql://reader:\${PASSWORD}@db.invalid/aisbf" }
redis: { url: "\${REDIS}", cachePrefix: "shop:" }
routes: [rotation:public]
specs:
  - name: order
    as: shop
    chat: { model: "autoselect:support", prompt: "Where is order {{unique}}?" }
    expect: { servedBy: [own, partner], toolCall: { name: get_order, arguments: { id: 4711 } } }
  - { name: private, as: shop, chat: { model: "autoselect:support", prompt: Where }, expect: { servedBy: [partner], content: here } }
  - { name: refused, as: bob, chat: { model: "rotation:absent", prompt: Hi }, expect: { refused: true } }
  - name: embeddings
    as: bob
    request: POST /api/u/bob/embeddings
    json: { model: own/embed, input: hello }
    expect: { json: { "length(data[0].embedding)": 1536 } }
`;

async function load(text: string) {
  const folder = await mkdtemp(join(tmpdir(), 'user-lab-'));
  try {
    await writeFile(join(folder, 'cluster.yaml'), text);
    return await loadClusterWithoutSecrets(join(folder, 'cluster.yaml'));
  } finally {
    await rm(folder, { recursive: true });
  }
}

test('a cluster file loads without its variables and token files, and its mistakes keep their position', async () => {
  expect((await load(CLUSTER)).variables).toEqual(['SCHEME', 'NODE', 'HOST', 'PORT', 'BOB', 'ROOT', 'PASSWORD', 'REDIS']);
  await expect(load(CLUSTER.replace('cachePrefix', 'cachePrefx'))).rejects.toMatchObject({ problems: [{ line: 9, column: 27 }] });
});

test('the lab has the declared nodes and users, and the models that specs expect to work', async () => {
  const { shape } = planLabFor((await load(CLUSTER)).cluster).options;
  expect(shape?.spec).toMatchObject({
    nodes: [{ id: 'node-1' }, { id: 'second' }],
    identities: [
      { id: 'shop', username: 'shop-app', role: 'admin' },
      { id: 'bob', role: 'user' },
    ],
    dashboardUsername: 'admin',
    environments: { production: { cachePrefix: 'shop:' } },
    routes: [{ id: 'public' }],
    providers: [
      { id: 'partner', type: 'kilo' },
      { id: 'own', type: 'kilo', model: 'chat-model', otherModels: ['embed'] },
    ],
    rotations: [{ id: 'support-choice', members: [{ provider: 'partner' }] }, { id: 'public' }],
    autoselects: [{ id: 'support', choices: ['support-choice'], selectionModel: 'partner/chat-model' }],
  });
});

test('a lab has an autoselect even if nothing names one, because released nodes need it', async () => {
  const { shape } = planLabFor((await load('nodes: [http://node.invalid]')).cluster).options;
  expect(shape?.spec).toMatchObject({ routes: [], autoselects: [{ id: 'unused', choices: ['only-choice'] }] });
});

test('the providers give the responses that specs expect, the longest prompt first', async () => {
  expect(planLabFor((await load(CLUSTER)).cluster).options.script).toEqual([
    { when: { contains: 'Where is order' }, toolCalls: [{ name: 'get_order', arguments: { id: 4711 } }] },
    { when: { contains: 'Where' }, text: 'here' },
    { when: { provider: 'own', model: 'embed', contains: '' }, embedding: { size: 1536 } },
  ]);
});

test('specs with one prompt get a response with the parts of all of them', async () => {
  const spec = (part: string) =>
    `  - { name: "${part}", as: shop, chat: { model: a/b, prompt: Hi }, expect: { content: { contains: ${part} } } }\n`;
  const { script } = planLabFor((await load(CLUSTER + spec('one') + spec('[two, three]'))).cluster).options;
  expect(script?.find(({ when }) => when?.contains === 'Hi')?.text).toBe('one two three');
});

const TOOLS =
  'tools: [{ type: function, function: { name: get, parameters: { required: [day], properties: { day: { type: string, format: date } } } } }]';
const asking = (prompt: string) => `chat: { model: a/b, prompt: ${prompt}, ${TOOLS} }`;
const after = (prompt: string, last: string) =>
  `chat: { model: a/b, messages: [{ role: user, content: ${prompt} }, "{{turn}}", ${last}], ${TOOLS} }`;

async function unscripted(steps: readonly string[], script: readonly ScriptRule[] = []) {
  const { cluster } = await load(`${CLUSTER}  - { name: new, as: shop, steps: [${steps.map((step) => `{ ${step} }`)}] }`);
  return unscriptedExpectations(cluster, [...script, ...(planLabFor(cluster).options.script ?? [])]).map(({ spec }) => spec);
}

test.each([
  [`${asking('go')}, expect: { toolCall: { exactly: [get, { name: get, arguments: { ids: { length: 2 } } }] } }`],
  [`${asking('go')}, expect: { contentJson: { "[0].n": { min: 3 }, "length(@)": 2 } }`],
  [`${asking('go')}, expect: { content: { contains: "{{lbraces}}name}}", matches: '^Dear' } }`],
  [
    `${asking('go')}, expect: { contentSchema: { properties: { a: { enum: [x, y] }, b: { type: string, minLength: 9 } }, required: [b] } }`,
    `${asking('go')}, expect: { contentSchema: { allOf: [{ properties: { a: { const: y } } }] }, contentJson: { c.d: null } }`,
  ],
  [
    `${asking('a long first prompt')}, capture: { turn: "choices[0].message", id: { matches: 'T-([0-9]+)' } }`,
    `${after('a long first prompt', '{ role: user, content: so }')}, expect: { content: "It is {{id}}" }`,
  ],
  [
    `${asking('go')}, expect: { toolCall: get }, capture: { turn: "choices[0].message" }`,
    `${after('go', '{ role: tool, content: retry }')}, expect: { toolCall: { name: get, arguments: { page: 2 } } }`,
    `${after('go', '{ role: tool, content: done }')}, expect: { toolCall: false }`,
  ],
  [`${asking('go')}, expect: { toolCall: get, content: { contains: moment } }`],
  [
    asking('a long first prompt'),
    'chat: { toolResults: { get: ok } }, expect: { toolCall: { name: get, arguments: { page: 2 } } }',
    'chat: { toolResults: { get: ok } }',
    "chat: { reply: 'yes' }, expect: { content: First }",
    "chat: { reply: 'yes' }, expect: { content: Second }",
  ],
  [
    `${asking('go').replace('[', '[{ function: { name: put } }, ')}, expect: { content: { matches: 'T-[0-9]' } }, capture: { id: "length(choices)" }`,
    'chat: { toolResults: { get: [{ id: "{{id}}" }], put: a much longer result that is not sent } }, expect: { content: Shipped }',
    'chat: { reply: so }, expect: { contentJson: { day: 3 } }',
  ],
])('the lab makes up the responses of conversation %#', async (...steps) => {
  expect(await unscripted(steps)).toEqual([]);
});

test('an expectation that the lab cannot meet needs a script, unless it has one or none would help', async () => {
  const hard = `${asking('go')}, expect: { content: { matches: '^[^a-z]{8}$' } }`;
  expect(await unscripted([hard], [{ when: { contains: 'other' }, text: 'wrong' }])).toEqual(['new']);
  expect(await unscripted([hard], [{ when: { contains: 'go' }, text: 'wrong' }])).toEqual([]);
  expect(await unscripted([`${asking('go')}, expect: { toolCall: put, status: 200, json: { nothing: 1 } }`])).toEqual([]);
});

test('a text that one spec expects does not replace the call that another spec forces', async () => {
  const tools = [{ type: 'function', function: { name: 'triage' } }];
  const forced = { model: 'own/big', messages: [{ role: 'user', content: 'Where is it?' }], tools, tool_choice: 'required' };
  const { cluster } = await load(`${CLUSTER}  - { name: forced, as: shop, chat: ${JSON.stringify(forced)} }\n`);
  const { script = [] } = planLabFor(cluster).options;
  expect(previewOf(script, forced)).toMatchObject({ choices: [{ finish_reason: 'tool_calls' }] });
  expect(previewOf(script, { ...forced, tool_choice: 'auto' })).toMatchObject({ choices: [{ message: { content: 'here' } }] });
});
