// Since AISBF 0.100.0, one 401 or 403 through a rotation locks a provider on that node, and a provider may limit its direct calls.
// Each kind of lock has one test here. tests/diagnosis/simulated/lock-rules.test.ts has the others.

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { mapValues } from 'es-toolkit';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { aWorkspace, type Workspace } from '../cli/command-line.js';
import { type ForwardProxy, startForwardProxy } from '../support/forward-proxy.js';
import { provider, teamLabOptions } from '../support/team-labs.js';

const entry = (id: string, weight: number) => ({ provider_id: id, models: [{ name: `${id}-model`, weight }] });
const MEMBERS = {
  support: [entry('main', 10), entry('spare', 5)],
  hidden: [{ ...entry('solo', 10), enabled: false }, entry('main', 5), entry('spare', 1)],
  backed: [entry('main', 10), entry('open', 5)],
  alone: [entry('solo', 1)],
  keyless: [entry('open', 10), entry('spare', 5)],
  thrifty: [entry('capped', 10), entry('spare', 5)],
  shared: [entry('capped', 1), entry('spare', 1)],
};
const FILES = {
  providers: {
    providers: {
      ...provider('main'),
      ...provider('spare'),
      ...provider('solo'),
      ...provider('open', { api_key_required: false }),
      ...provider('capped', { client_rate_limit_rph: 2 }),
    },
  },
  rotations: { rotations: mapValues(MEMBERS, (providers, id) => ({ model_name: id, providers })) },
};
const IDENTITIES = [
  { id: 'ops', kind: 'global', token: `\${AISBF_TOKEN_OPS}` },
  { username: 'bot', role: 'admin', token: `\${AISBF_TOKEN_BOT}` },
  { username: 'guest', token: `\${AISBF_TOKEN_GUEST}` },
];

let lab: Lab;
let place: Workspace;
beforeAll(async () => {
  place = await aWorkspace();
  const team = { files: FILES, nodes: 3, cluster: { release: '0.100.0', identities: IDENTITIES } };
  lab = await startLab({ ...(await teamLabOptions(team, join(place.folder, 'team'))), engine: 'native' });
});
afterAll(() => Promise.all([lab?.stop(), place?.[Symbol.asyncDispose]()]));
beforeEach(() => lab.reset());

async function lockedNodes(): Promise<readonly string[]> {
  const headers = { authorization: `Bearer ${lab.token('ops')}` };
  const health = await Promise.all(lab.nodes.map(async ({ url }) => (await fetch(`${url}/health`, { headers })).text()));
  return lab.nodes.filter((_, index) => health[index]?.includes('degraded')).map(({ id }) => id);
}

async function gate(keys: object, words = ['--quick']) {
  const nodes = lab.nodes.map(({ id, url }) => ({ id, url }));
  await place.write('aisbf-check.yaml', JSON.stringify({ nodes, entry: { url: lab.balancer.url }, identities: IDENTITIES, ...keys }));
  const { stdout, stderr } = await place.runWith(lab.env, 'gate', '--json', '--allow', 'spends', ...words);
  expect(stdout, stderr).not.toBe('');
  const { exitCode, findings } = documentSchema.parse(JSON.parse(stdout));
  const said = findings.map(({ severity, culprits }) => [severity, ...culprits.map(({ level }) => level)].join(' '));
  return { exitCode, said, locked: await lockedNodes(), text: stdout };
}

const chat = (rotation: string, prompt: string) => ({ model: `rotation/${rotation}`, prompt });
const spec = (rotation: string, prompt: string, keys = {}) => ({
  name: `${rotation} ${prompt}`,
  as: 'bot',
  chat: chat(rotation, prompt),
  ...keys,
});
const failing = (when: object, status = 403) => lab.upstreams.script([{ when, status, text: 'not allowed' }]);
const FORBIDDEN = { provider: 'main', contains: 'forbidden' };
const NO_HARM = expect.not.stringMatching(/may have locked|has put \w+ into cooldown|failing run can put/);

test('a member that denies one prompt fails each such spec, and no node locks it', async () => {
  await failing(FORBIDDEN);
  const specs = ['one', 'forbidden two', 'three', 'forbidden four'].map((prompt) => spec('support', prompt));
  expect(await gate({ specs })).toMatchObject({ exitCode: 1, said: ['error main'], locked: [], text: NO_HARM });
});

test('a spec that expects a refusal has no result if a member denies it, and is told to name the member', async () => {
  await failing({ provider: 'solo', contains: 'forbidden' });
  const result = await gate({ specs: [spec('alone', 'forbidden', { expect: { status: 429 } })] });
  expect(result).toMatchObject({ exitCode: 2, locked: [], text: expect.stringContaining('Name that member as the model') });
});

test('a rejected key is a warning if the spare passes, also if the nodes refuse some callers of the route', async () => {
  await failing({ provider: 'main' }, 401);
  const specs = [
    spec('support', 'hi'),
    spec('support', 'secret of a guest', { as: 'guest', expect: { status: 400 } }),
    spec('support', 'secret of nobody', { as: 'nobody', expect: { status: 401 } }),
  ];
  expect(await gate({ specs, routes: ['rotation/support'] })).toMatchObject({
    exitCode: 0,
    said: ['warning main'],
    locked: [],
    text: NO_HARM,
  });
  expect(JSON.stringify(await Promise.all(['main', 'spare'].map((id) => lab.upstreams.requests(id))))).not.toContain('secret');
});

test('an old key on one node is red, and names that node', async () => {
  await lab.inject('node-old-provider-key', { on: 'web2/main' });
  const result = await gate({ specs: [spec('support', 'hi')], routes: ['rotation/support'] });
  expect(result).toMatchObject({ exitCode: 1, said: ['error web2 main'], locked: [] });
});

test('a spare that needs no key gets no chat, so its denial locks nothing', async () => {
  await failing({ provider: 'open' });
  const result = await gate({ specs: [spec('backed', 'hi')] });
  expect(result).toMatchObject({ exitCode: 0, said: [], locked: [], text: expect.stringContaining('the spare open') });
});

test('a provider that a direct chat locks is locked on one node, the report admits it, and the next gate adds none', async () => {
  await failing({ provider: 'open', contains: 'forbidden' });
  const specs = [spec('keyless', 'forbidden')];
  const first = await gate({ specs });
  expect(first).toMatchObject({ exitCode: 1, locked: [expect.any(String)], text: expect.stringContaining('may have locked open on web') });
  expect(await gate({ specs })).toMatchObject({ exitCode: 1, locked: first.locked });
});

test('without a global token, only a caller whom the nodes refuse calls a route, unless the cluster is a lab', async () => {
  await failing(FORBIDDEN);
  const identities = IDENTITIES.slice(1);
  const blind = await gate({ specs: [spec('support', 'forbidden')], identities });
  expect(blind).toMatchObject({ exitCode: 2, said: [], locked: [], text: expect.stringContaining('add a global token') });
  expect(await gate({ specs: [spec('support', 'hi', { as: 'guest', expect: { status: 400 } })], identities })).toMatchObject({
    exitCode: 0,
  });
  const inLab = await gate({ specs: [spec('support', 'hi')], identities, isLab: true });
  expect(inLab).toMatchObject({ exitCode: 0, text: expect.stringContaining('a real cluster would give no result for rotation/support') });
});

describe('over plain HTTP', () => {
  let proxy: ForwardProxy;
  beforeAll(async () => {
    proxy = await startForwardProxy({
      hosts: Object.fromEntries(lab.nodes.map(({ id, url }) => [`${id}.example.test:80`, Number(new URL(url).port)])),
    });
  });
  afterAll(() => proxy[Symbol.asyncDispose]());
  const byName = () => ({
    nodes: lab.nodes.map(({ id }) => ({ id, url: `http://${id}.example.test` })),
    entry: undefined,
    proxy: proxy.url,
  });
  const specs = [spec('hidden', 'hi')];

  async function doctorLine(keys: object) {
    await place.write('aisbf-check.yaml', JSON.stringify({ ...byName(), identities: IDENTITIES, specs, ...keys }));
    const lines = JSON.parse((await place.runWith(lab.env, 'doctor', '--json')).stdout);
    return lines.find(({ title }: { title: string }) => title === 'members of routes');
  }

  test('a gate needs readRotations, which a lab does not, and then passes over a disabled member that denies every chat', async () => {
    await failing({ provider: 'solo' });
    expect(await gate({ ...byName(), specs })).toMatchObject({ exitCode: 2, text: expect.stringContaining('readRotations: true') });
    for (const keys of [{ readRotations: true }, { isLab: true }])
      expect(await gate({ ...byName(), specs, ...keys })).toMatchObject({ exitCode: 0, said: [], locked: [] });
  });

  test('doctor says what the gate lacks', async () => {
    const lacks = (change: string) => ({ state: 'problem', detail: expect.stringContaining(change) });
    expect(await doctorLine({})).toMatchObject(lacks('set readRotations: true'));
    expect(await doctorLine({ identities: IDENTITIES.slice(1), readRotations: true })).toMatchObject(lacks('add a global token'));
    const withoutAuthentication = { identities: [], authentication: false, specs: [spec('hidden', 'hi', { as: 'nobody' })] };
    expect(await doctorLine({ ...withoutAuthentication, readRotations: true })).toMatchObject(lacks('mcp.autoselect_tokens'));
    expect(await doctorLine(withoutAuthentication)).toMatchObject(lacks('as a global token, and set readRotations: true'));
    expect(await doctorLine({ readRotations: true })).toMatchObject({ state: 'ok' });
  });

  test('init writes readRotations as a comment, and names it', async () => {
    const addresses = byName().nodes.map(({ url }) => url);
    const { stderr } = await place.runWith(
      lab.env,
      'init',
      'new.yaml',
      '--proxy',
      proxy.url,
      '--token-env',
      'AISBF_TOKEN_OPS',
      '--from',
      ...addresses,
    );
    expect(stderr).toContain('uncomment the line "readRotations: true"');
    expect(await readFile(join(place.folder, 'new.yaml'), 'utf8')).toContain('\n# readRotations: true\n');
  });
});

describe('a limit for direct calls', () => {
  const specs = (rotation: string) =>
    ['one', 'two', 'three', 'four'].map((prompt) => spec(rotation, prompt, { expect: { content: { contains: 'hello' } } }));
  const routes = [{ id: 'thrifty', model: 'rotation/thrifty', identities: ['bot'] }];

  test('leaves a healthy cluster green, also once it is used up', async () => {
    for (const words of [['--quick'], []])
      expect(await gate({ specs: [...specs('thrifty'), ...specs('shared')], routes }, words)).toMatchObject({ exitCode: 0, said: [] });
  });

  test('hides no wrong reply of the limited member', async () => {
    await lab.upstreams.script([{ when: { provider: 'capped', contains: 'four' }, text: 'No comment' }]);
    expect(await gate({ specs: specs('shared') })).toMatchObject({ exitCode: 1, said: ['error capped'] });
  });

  test("differs from a provider's own 429", async () => {
    await failing({ provider: 'solo' }, 429);
    expect(await gate({ specs: specs('alone') })).toMatchObject({ exitCode: 1, said: ['error solo'] });
  });
});
