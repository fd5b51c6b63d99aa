import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mapValues, pick, sortBy } from 'es-toolkit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { seededRandom } from '../../packages/lab/src/topology/seeded-random.js';
import { type DrillOptions, planDrill } from '../../packages/lab/src/uses/drill/plan.js';
import { renderText } from '../../packages/lab/src/uses/drill/render.js';
import type { DrillReport } from '../../packages/lab/src/uses/drill/report.js';
import { runDrill } from '../../packages/lab/src/uses/drill/run-drill.js';
import { SEED } from '../support/seed.js';

const TYPES = { first: 'kilo', spare: 'kilo', local: 'ollama', login: 'claude' };
/** Each member is a provider, a model and a weight. */
const ROTATIONS = {
  // Both leave failure counts and turns behind: a stream to Ollama always fails, and equal weights take turns.
  tied: [
    ['local', 'a', 5],
    ['spare', 'a', 5],
  ],
  twice: [
    ['first', 'a', 5],
    ['first', 'b', 5],
    ['spare', 'a', 1],
  ],
  review: [
    ['spare', 'a', 10],
    ['login', 'a', 1],
  ],
  outer: [
    ['first', 'a', 10],
    ['rotation', 'review', 1],
  ],
  plain: [['spare', 'a', 1]],
  offline: [['local', 'a', 1]],
};
const autoselect = (selection_model: string, fallback: string, ...choices: string[]) => ({
  selection_model,
  fallback,
  description: '',
  available_models: choices.map((model_id) => ({ model_id, description: '' })),
});
const AUTOSELECTS = {
  choice: autoselect('spare/a', 'plain', 'plain', 'outer'),
  selector: autoselect('login/a', 'plain', 'plain'),
  fallback: autoselect('spare/a', 'review', 'plain'),
};
const CLUSTER = `
name: team
entry: { url: "http://127.0.0.1:9" }
nodes: [{ id: n1, url: "http://127.0.0.1:1" }, { id: n2, url: "http://127.0.0.1:2" }]
identities:
  - { id: ops, kind: global, token: "\${OPS_TOKEN}" }
  - { username: intern, role: user, token: "\${INTERN_TOKEN}" }
routes:
  - { id: tied, model: "rotation:tied", identities: [ops] }
  - { id: twice, model: "rotation:twice", identities: [ops] }
  - { id: review, model: "rotation:review", identities: [ops], survives: [provider] }
  - { id: outer, model: "rotation:outer", identities: [ops] }
  - { id: choice, model: "autoselect:choice", identities: [ops] }
  - { id: selector, model: "autoselect:selector", identities: [ops] }
  - { id: fallback, model: "autoselect:fallback", identities: [ops] }
  - { id: offline, model: "rotation:offline", identities: [ops] }
  - { id: unstreamed, model: "rotation:offline", identities: [ops], expect: { streaming: false } }
specs: [specs.yaml]
`;
const SPECS = `
- { name: refused, as: intern, chat: { model: "rotation:review", prompt: hi }, expect: { refused: true } }
- { name: written out, as: ops, request: POST /api/v1/chat/completions, json: { model: rotation/plain, messages: [{ role: user, content: hi }] } }
- name: two nodes
  as: ops
  steps:
    - chat: { model: "rotation:plain", prompt: hi }
    - { on: others, chat: { model: "rotation:plain", prompt: again } }
`;

let folder: string;
let options: DrillOptions;
let report: DrillReport;

const row = (name: string, of = report) => of.rows.find((candidate) => candidate.name === name);
const cell = (name: string, outage: string) => row(name)?.cells.find((candidate) => candidate.outage === outage);

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'drill-'));
  const providers = Object.entries(TYPES).map(([id, type], index) => {
    const models = [{ name: 'a' }, { name: 'b' }];
    return [
      id,
      {
        id,
        name: id,
        type,
        endpoint: `http://127.0.0.1:${index + 1}`,
        api_key_required: true,
        api_key: 'a-key-that-works-in-the-lab',
        models,
      },
    ];
  });
  const rotations = mapValues(ROTATIONS, (members, model_name) => ({
    model_name,
    providers: members.map(([provider_id, name, weight]) => ({ provider_id, models: [{ name, weight }] })),
  }));
  const files = {
    'providers.json': JSON.stringify({ providers: Object.fromEntries(providers) }),
    'rotations.json': JSON.stringify({ rotations }),
    'autoselect.json': JSON.stringify(mapValues(AUTOSELECTS, (fields, model_name) => ({ model_name, ...fields }))),
    'cluster.yaml': CLUSTER,
    'specs.yaml': SPECS,
  };
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
  const only = ['provider', 'provider-429', 'provider-hang', 'node', 'redis', 'mysql'];
  options = { config: folder, cluster: join(folder, 'cluster.yaml'), engine: 'native', only };
  report = await runDrill(await planDrill(options));
});

afterAll(() => rm(folder, { recursive: true, force: true }));

test.each(['review', 'outer', 'choice', 'selector'])('route %s could reach a stub, so none of its tests has a result', (id) => {
  const { healthy, cells = [] } = row(`route ${id}`) ?? {};
  expect(cells).toHaveLength(report.outages.length);
  for (const outcome of [healthy, ...cells]) expect(outcome).toMatchObject({ status: 'unknown', standIns: ['login'] });
});

test('a chat that is written as a request goes through the outages', () => {
  expect(['spare down', 'first down'].map((outage) => cell('written out', outage)?.status)).toEqual(['fail', 'pass']);
});

test('a chat that cannot reach the stub has a result', () => {
  expect(['route fallback', 'refused'].map((name) => row(name)?.healthy.status)).toEqual(['pass', 'pass']);
});

test('the drill is inconclusive, and says what was assumed and what happens otherwise', () => {
  expect(report.exitCode).toBe(2);
  const text = renderText(report);
  expect(text).toMatch(/^\? No result for rotation:review.* assumes that .* Otherwise, .* add --assume login\./);
  expect(text).toContain('INCONCLUSIVE  4 of 4 required outage tests had no result');
});

test('a node gets to give up on a hanging provider whose type has a time-out', () => {
  expect(cell('route tied', 'local hangs')).toMatchObject({ status: 'pass', servedBy: ['spare/a'] });
  expect(cell('route tied', 'spare hangs')).toMatchObject({ status: 'fail', failure: 'no-answer' });
});

test('a route whose stream never works survives nothing, unless it says that it is not streamed', () => {
  expect(row('route offline')?.healthy.status).toBe('pass');
  expect(cell('route offline', 'a node down')).toMatchObject({ status: 'fail', streamed: true });
  expect(cell('route unstreamed', 'a node down')).toMatchObject({ status: 'pass' });
  expect(renderText(report)).toContain('route unstreamed (plain only)');
});

test('a spec that uses several nodes meets each outage too', () => {
  const failed = row('two nodes')?.cells.flatMap(({ status, outage }) => (status === 'fail' ? [outage] : []));
  expect(failed).toEqual(['spare down', 'spare 429', 'spare hangs']);
});

test('--assume rejects an unknown provider', () =>
  expect(planDrill({ ...options, assume: ['logn'] })).rejects.toThrow('Did you mean login?'));

test('the order of outages changes no cell, and --assume gives results', async () => {
  const plan = await planDrill({ ...options, assume: ['login'] });
  const random = seededRandom(SEED);
  const shuffled = <T>(items: readonly T[]) =>
    sortBy(
      items.map((item) => ({ item, at: random() })),
      ['at'],
    ).map(({ item }) => item);
  const other = await runDrill({ ...plan, outages: shuffled(plan.outages), rows: shuffled(plan.rows) });
  const results = (name: string, of: DrillReport) =>
    sortBy(row(name, of)?.cells ?? [], ['outage']).map((one) =>
      pick(one, ['outage', 'status', 'failure', 'httpStatus', 'streamed', 'servedBy']),
    );
  for (const name of ['route tied', 'route twice', 'route fallback', 'two nodes']) {
    expect(results(name, report)).toHaveLength(report.outages.length);
    expect(results(name, other)).toEqual(results(name, report));
  }
  expect(other.exitCode).toBe(0);
  expect(renderText(other)).toMatch(/PASS {2}4 of 4 required outage tests passed; .* Stubs were assumed for login\./);
});

test('names a spare that loses tools or has a doubled path, and asks for the response that it cannot make up', async () => {
  const config = await mkdtemp(join(folder, 'spares-'));
  const { first, spare, local } = JSON.parse(await readFile(join(folder, 'providers.json'), 'utf8')).providers;
  const rotation = (...ids: readonly string[]) => ({
    model_name: 'r',
    providers: ids.map((provider_id, index) => ({ provider_id, models: [{ name: 'a', weight: 9 - index }] })),
  });
  const tools = [{ type: 'function', function: { name: 'get' } }];
  const specs = [
    { name: 'tools', chat: { model: 'rotation:local', prompt: 'call', tools }, expect: { toolCall: ['get', 'get'] } },
    { name: 'path', chat: { model: 'rotation:pasted', prompt: 'hi' } },
    { name: 'hard', chat: { model: 'first/a', prompt: 'shout' }, expect: { content: { matches: '^[^a-z]+$' } } },
  ];
  const files = {
    providers: { providers: { first, local, spare: { ...spare, endpoint: `${spare.endpoint}/v1/chat/completions` } } },
    rotations: { rotations: { local: rotation('first', 'local'), pasted: rotation('first', 'spare') } },
    cluster: {
      nodes: ['http://127.0.0.1:1'],
      identities: [{ id: 'ops', kind: 'global', token: `\${OPS_TOKEN}` }],
      specs: specs.map((spec) => ({ ...spec, as: 'ops' })),
    },
  };
  for (const [name, content] of Object.entries(files)) await writeFile(join(config, `${name}.json`), JSON.stringify(content, null, 1));
  const spares = await runDrill(await planDrill({ config, cluster: join(config, 'cluster.json'), engine: 'native', only: ['provider'] }));
  expect(row('tools', spares)?.cells[0]).toMatchObject({ status: 'fail', advice: expect.stringMatching(/drop tools .* ollama \(local\)/) });
  expect(row('path', spares)?.cells[0]).toMatchObject({ status: 'fail', advice: expect.stringContaining('The endpoint of spare') });
  expect(row('hard', spares)?.healthy).toMatchObject({ status: 'unknown', reason: expect.stringContaining('script this response') });
});
