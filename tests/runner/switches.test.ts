import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, request } from 'node:http';
import { join } from 'node:path';
import { mapValues, omit } from 'es-toolkit';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import type { NodeSetup } from '../../packages/lab/src/generated-files/node-files.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { aWorkspace, type Workspace } from '../cli/command-line.js';
import { type ForwardProxy, startForwardProxy } from '../support/forward-proxy.js';
import { provider, teamLabOptions } from '../support/team-labs.js';

const ENTRY_KEY = 'Planted0Entry0Key';
const PROMPT = 'What does the warranty cover?';
const SWITCHES_AREA = 'enabled and last_resort in rotations';
const INVENTORY = ['--check', 'same-inventory'];
const [OFF, LAST] = [{ enabled: false }, { last_resort: true }];

const entry = (id: string, weight: number, fields: object = {}) => ({
  provider_id: id,
  models: [{ name: `${id}-model`, weight }],
  ...fields,
});
const inner = (id: string, weight: number, fields: object) => ({ provider_id: 'rotation', models: [{ name: id, weight }], ...fields });
const MEMBERS = {
  switched: [entry('old', 10, OFF), entry('main', 5), entry('spare', 1)],
  even: [entry('old', 1, OFF), entry('main', 1), entry('spare', 1)],
  saver: [entry('paid', 10, LAST), entry('main', 1)],
  retired: [entry('main', 10), entry('old', 5, OFF), entry('spare', 1)],
  twins: [{ ...entry('twin', 10, OFF), models: [{ name: 'main-model', weight: 10 }] }, entry('main', 5)],
  // A node ignores `enabled` on an inner route, but not `last_resort`.
  outer: [inner('switched', 5, OFF), inner('costly', 10, LAST)],
  costly: [entry('paid', 1)],
};
const FILES = {
  providers: {
    providers: Object.assign(
      {},
      ...['old', 'main', 'spare', 'paid'].map((id) => provider(id)),
      provider('twin', { models: [{ name: 'main-model' }] }),
    ),
  },
  rotations: { rotations: mapValues(MEMBERS, (providers, id) => ({ model_name: id, providers })) },
};
const OPS = { id: 'ops', kind: 'global', token: `\${AISBF_TOKEN_OPS}` };
const BOT = { username: 'bot', role: 'admin', token: `\${AISBF_TOKEN_BOT}` };

type Entry = NodeSetup['rotations'][string]['providers'][number];
const withEntries = (change: (one: Entry) => Entry) => (setup: NodeSetup) => ({
  ...setup,
  rotations: mapValues(setup.rotations, (rotation) => ({ ...rotation, providers: rotation.providers.map(change) })),
});

let lab: Lab;
let place: Workspace;
let proxy: ForwardProxy;
beforeAll(async () => {
  place = await aWorkspace();
  const options = await teamLabOptions(
    { files: FILES, nodes: 3, cluster: { release: '0.100.0', identities: [OPS, BOT] } },
    join(place.folder, 'team'),
  );
  lab = await startLab({ ...options, engine: 'native' });
  for (const node of lab.nodes)
    node.setup.put(
      'keys',
      withEntries((one) => ({ ...one, api_key: ENTRY_KEY })),
    );
  await Promise.all(lab.nodes.map((node) => node.restart()));
  proxy = await startForwardProxy({
    hosts: Object.fromEntries(lab.nodes.map(({ id, url }) => [`${id}.example.test:80`, Number(new URL(url).port)])),
  });
});
afterAll(() => Promise.all([lab?.stop(), place?.[Symbol.asyncDispose](), proxy?.[Symbol.asyncDispose]()]));
beforeEach(async () => {
  await lab.reset();
  await lab.upstreams.script([]);
});

/** Changes these nodes until the test ends. */
async function change(ids: readonly string[], edit: (setup: NodeSetup) => NodeSetup): Promise<void> {
  const nodes = lab.nodes.filter(({ id }) => ids.includes(id));
  async function apply(next: typeof edit): Promise<void> {
    for (const node of nodes) node.setup.put('test', next);
    await Promise.all(nodes.map((node) => node.restart()));
  }
  onTestFinished(() => apply((setup) => setup));
  await apply(edit);
}

/** A real node refuses the tool with `mcp.enabled`, which a fake one ignores. Returns the address of a proxy that does so instead. */
async function startWithoutMcp(nodeUrl: string): Promise<string> {
  const server = createServer((incoming, outgoing) => {
    const { method, url = '', headers } = incoming;
    if (url.startsWith('/mcp'))
      return void outgoing.writeHead(401, { 'content-type': 'application/json' }).end('{"detail":"No MCP token"}');
    incoming.pipe(
      request(nodeUrl + url, { method, headers }, (reply) => reply.pipe(outgoing.writeHead(reply.statusCode ?? 502, reply.headers))),
    );
  });
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${z.object({ port: z.number() }).parse(server.address()).port}`;
}

const onLoopback = () => ({ nodes: lab.nodes.map(({ id, url }) => ({ id, url })) });
const overPlainHttp = () => ({ nodes: lab.nodes.map(({ id }) => ({ id, url: `http://${id}.example.test` })), proxy: proxy.url });
const specOn = (rotation: string, as = 'bot') => ({
  name: rotation,
  as,
  chat: { model: `rotation/${rotation}`, prompt: PROMPT },
  expect: { content: { not: { contains: 'No comment' } } },
});

async function gate(keys: object, ...words: readonly string[]) {
  await place.write('aisbf-check.yaml', JSON.stringify({ identities: [OPS, BOT], ...keys }));
  const { stdout, stderr } = await place.runWith(lab.env, 'gate', '--json', '--allow', 'spends', '--record', 'run.ndjson', ...words);
  expect(stdout, stderr).not.toBe('');
  expect(stdout + stderr + (await readFile(join(place.folder, 'run.ndjson'), 'utf8'))).not.toContain(ENTRY_KEY);
  const document = documentSchema.parse(JSON.parse(stdout));
  const findings = document.findings.map(({ id, culprits }) => [id, ...culprits.map(({ level }) => level)].join(' '));
  return { ...document, findings, text: stdout, notTested: document.coverage?.notCovered.map(({ area }) => area) };
}

const specGate = (access: object, ...rotations: readonly string[]) =>
  gate({ ...access, specs: rotations.map((id) => specOn(id)) }, '--check', 'specs');

const promptsTo = async (id: string): Promise<number> =>
  (await lab.upstreams.requests(id)).filter((one) => JSON.stringify(one).includes(PROMPT)).length;

async function expectRouteToServe(rotation: string): Promise<void> {
  const body = JSON.stringify({ model: `rotation/${rotation}`, messages: [{ role: 'user', content: 'from an application' }] });
  const headers = { authorization: `Bearer ${lab.env['AISBF_TOKEN_OPS']}`, 'content-type': 'application/json' };
  const response = await fetch(`${lab.nodes[0]?.url}/api/v1/chat/completions`, { method: 'POST', headers, body });
  expect(await response.json()).toMatchObject({ model: 'main-model' });
}

describe.for([
  ['on loopback', onLoopback],
  ['over plain HTTP with readRotations', () => ({ ...overPlainHttp(), readRotations: true })],
] as const)('%s', ([, access]) => {
  test('neither a disabled member nor a last resort gets a spec, also behind an inner route, and nothing warns', async () => {
    await lab.upstreams.script(['old', 'paid'].map((id) => ({ when: { provider: id, contains: PROMPT }, text: 'No comment' })));
    expect(await specGate(access(), 'switched', 'even', 'saver', 'outer')).toMatchObject({ exitCode: 0, findings: [] });
    expect([await promptsTo('old'), await promptsTo('paid')]).toEqual([0, 0]);
  });

  test('the real first choice is guarded, and the search for the cause leaves the disabled member out', async () => {
    await lab.upstreams.script([{ when: { provider: 'main', contains: PROMPT }, status: 500 }]);
    expect(await specGate(access(), 'switched')).toMatchObject({ exitCode: 1, findings: [expect.stringContaining('main')] });
    expect(await promptsTo('old')).toBe(0);
    await expectRouteToServe('switched');
  });

  test('a wrong member that takes turns fails the spec', async () => {
    await lab.upstreams.script([{ when: { provider: 'spare', contains: PROMPT }, text: 'No comment' }]);
    const result = await gate({ ...access(), specs: [specOn('even')] }, '--check', 'specs', '--disambiguate');
    expect(result).toMatchObject({ exitCode: 1, findings: [expect.stringContaining('spare')] });
    expect(await promptsTo('old')).toBe(0);
  });

  test('a disabled spare gets no spec that the first choice rejects', async () => {
    await lab.upstreams.script([{ when: { provider: 'main', contains: PROMPT }, status: 400 }]);
    expect(await specGate(access(), 'retired')).toMatchObject({ exitCode: 0 });
    expect(await promptsTo('old')).toBe(0);
  });

  test('a disabled member that is down gives no warning', async () => {
    await lab.upstreams.behave('old', { kind: 'status', status: 500 });
    const result = await specGate(access(), 'switched');
    expect(result).toMatchObject({ exitCode: 0, findings: [] });
    expect(result.text).not.toContain("this run's chats");
  });

  test('the real first choice is guarded behind a disabled member that is down', async () => {
    await lab.upstreams.behave('old', { kind: 'status', status: 500 });
    await lab.upstreams.script([{ when: { provider: 'main', contains: PROMPT }, status: 500 }]);
    expect(await specGate(access(), 'switched')).toMatchObject({
      exitCode: 1,
      findings: expect.arrayContaining([expect.stringContaining('main')]),
    });
    await expectRouteToServe('switched');
  });

  test('a first choice that is down keeps its warning', async () => {
    await lab.upstreams.behave('main', { kind: 'status', status: 500 });
    expect(await specGate(access(), 'retired')).toMatchObject({ exitCode: 0, findings: [expect.stringContaining('main')] });
    expect(await promptsTo('old')).toBe(0);
  });

  test('an older node of a mixed cluster keeps its members', async () => {
    await change(['web3'], (setup) => ({ ...setup, release: '0.99.87' }));
    await lab.upstreams.script([{ when: { provider: 'old', contains: PROMPT }, status: 500 }]);
    expect(await specGate(access(), 'switched')).toMatchObject({ exitCode: 1, findings: [expect.stringMatching(/old|web3/)] });
  });
});

test('where the run reads the switches, a disabled member gets no chat at all, also from a node whose release is not that of most', async () => {
  const before = await lab.upstreams.count('old');
  expect(await gate({ ...onLoopback(), specs: [specOn('switched')] }, '--quick')).toMatchObject({ exitCode: 0, findings: [] });
  expect(await lab.upstreams.count('old')).toBe(before);
  await change(['web1', 'web2'], (setup) => ({ ...setup, release: '0.99.87' }));
  await change(['web3'], (setup) => ({ ...setup, release: '0.101.0' }));
  await gate({ ...onLoopback(), specs: [specOn('switched')] }, '--check', 'specs', '--node', 'web3');
  expect([await lab.upstreams.count('old'), (await promptsTo('main')) > 0]).toEqual([before, true]);
});

test('over plain HTTP, a run calls no MCP tool and no route, and with readRotations a disabled member that looks like its peer gets no spec', async () => {
  const before = proxy.requests.length;
  expect(await specGate(overPlainHttp(), 'twins')).toMatchObject({ exitCode: 2, findings: [] });
  expect([proxy.requests.slice(before).filter((line) => line.includes('/mcp')), await promptsTo('main')]).toEqual([[], 0]);
  expect(await specGate({ ...overPlainHttp(), readRotations: true }, 'twins')).toMatchObject({ exitCode: 0, findings: [] });
  expect(await promptsTo('twin')).toBe(0);
});

test('no member gets a spec if the nodes refuse the MCP tool, or if no global token is declared', async () => {
  const nodes = await Promise.all(lab.nodes.map(async ({ id, url }) => ({ id, url: await startWithoutMcp(url) })));
  const refused = await gate({ nodes, specs: [specOn('switched')] }, '--check', 'specs', ...INVENTORY);
  expect(refused).toMatchObject({ exitCode: 2, findings: [], notTested: expect.arrayContaining([SWITCHES_AREA]) });
  expect(JSON.stringify(refused.inconclusive)).toContain('mcp.autoselect_tokens');
  expect(await specGate({ ...onLoopback(), identities: [BOT] }, 'switched')).toMatchObject({ exitCode: 2, findings: [] });
  expect([await promptsTo('old'), await promptsTo('main')]).toEqual([0, 0]);
});

const withoutSwitches = withEntries((one) => omit(one, ['enabled', 'last_resort']));

test('a node that lacks the switches fails the gate, unless the difference is accepted or the run may not read them', async () => {
  const equal = await gate(onLoopback(), ...INVENTORY);
  expect([equal.exitCode, equal.findings, equal.notTested?.includes(SWITCHES_AREA)]).toEqual([0, [], false]);

  await change(
    ['web3'],
    withEntries((one) => (one.provider_id === 'twin' ? omit(one, ['enabled']) : one)),
  );
  const differing = await gate(onLoopback(), ...INVENTORY);
  expect(differing).toMatchObject({ exitCode: 1, findings: ['node-config-differs web3'] });
  expect(differing.text).toContain('twin/main-model in rotation twins');
  const accepted = {
    node: 'web3',
    topic: 'switches',
    name: 'twin/main-model in rotation twins',
    from: 'disabled',
    to: 'enabled',
    reason: 'a trial',
  };
  expect(await gate({ ...onLoopback(), acceptedDifferences: [accepted] }, ...INVENTORY)).toMatchObject({ exitCode: 0, findings: [] });
  expect(await gate(overPlainHttp(), ...INVENTORY)).toMatchObject({ exitCode: 0, notTested: expect.arrayContaining([SWITCHES_AREA]) });
});

test('--against compares both switches where both runs may read them', async () => {
  await gate(onLoopback(), ...INVENTORY);
  await place.write('before.ndjson', await readFile(join(place.folder, 'run.ndjson'), 'utf8'));
  const against = (access: object) => gate(access, ...INVENTORY, '--against', 'before.ndjson');
  expect(await against(onLoopback())).toMatchObject({ exitCode: 0, comparison: { equal: expect.arrayContaining(['switches']) } });

  await change(['web1', 'web2', 'web3'], withoutSwitches);
  const changed = await against(onLoopback());
  expect(changed.exitCode).toBe(1);
  expect(changed.comparison?.differences).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ topic: 'switches', name: 'old/old-model in rotation switched', from: 'disabled' }),
      expect.objectContaining({ topic: 'switches', name: 'paid/paid-model in rotation saver', from: 'last resort' }),
    ]),
  );
  const unread = await against(overPlainHttp());
  expect([unread.exitCode, unread.findings]).toEqual([0, []]);
  expect(unread.comparison?.notCompared).toContainEqual(
    expect.objectContaining({ topic: 'switches', reason: expect.stringContaining('HTTPS') }),
  );
});

test('an export keeps both switches, so it gets no warning that its run lacks', async () => {
  await specGate(onLoopback(), 'switched', 'saver');
  await place.run('export', 'run.ndjson', '--out', 'export.ndjson');
  const { stdout } = await place.run('judge', 'export.ndjson', '--json');
  expect(documentSchema.parse(JSON.parse(stdout))).toMatchObject({ exitCode: 0, findings: [] });
});
