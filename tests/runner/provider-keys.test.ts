import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { mapValues } from 'es-toolkit';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { defineFault, expectedFinding, onlyTargetNode } from '../../packages/lab/src/faults/toolkit.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { aWorkspace } from '../cli/command-line.js';
import { startForwardProxy } from '../support/forward-proxy.js';

const KEYS = ['Planted0Provider0Key', 'Planted0Nested0Key', 'Planted0Member0Key'] as const;
const [KEY, NESTED_KEY, MEMBER_KEY] = KEYS;

/** Gives the provider beta and all members keys. The second node also gets another token limit. */
const plantedKeys = defineFault({
  id: 'planted-keys',
  title: 'the providers have keys',
  worksOnRealNodes: true,
  targetKind: 'node',
  nodesToRestart: onlyTargetNode,
  editNodeConfig: (config, { target }) => ({
    ...config,
    providers: mapValues(config.providers, (provider, id) => {
      const planted = { api_key: KEY, qwen_config: { api_key: NESTED_KEY }, ...(target === 'aisbf-2' && { default_max_tokens: 256 }) };
      return id === 'beta' ? { ...provider, ...planted } : provider;
    }),
    rotations: mapValues(config.rotations, (rotation) => ({
      ...rotation,
      providers: rotation.providers.map((member) => ({ ...member, api_key: MEMBER_KEY })),
    })),
  }),
  proveActive: async () => ({ isActive: true, observed: 'the control run fetches the keys' }),
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'node', fixCategory: 'infrastructure', suspects: [] }),
});

let lab: Lab;
beforeAll(async () => {
  lab = await startLab({ nodes: 2, engine: 'native' });
  for (const { spec } of lab.nodes) await lab.inject(plantedKeys, { on: spec.id });
});
afterAll(() => lab?.stop());

const NODES = ['http://one.example.test', 'http://two.example.test'];
const ENTRY = 'http://balancer.example.test';

/** Starts a proxy that serves the lab under the host names above, and keeps every byte that passes it. */
async function startNetwork() {
  const urls = [...lab.nodes, lab.balancer].map(({ url }) => new URL(url));
  const hosts = Object.fromEntries([...NODES, ENTRY].map((name, index) => [`${new URL(name).host}:80`, Number(urls[index]?.port)]));
  const proxy = await startForwardProxy({ hosts });
  const streams: Buffer[][] = [];
  const tap = createServer((client) => {
    const server = connect(proxy.port, '127.0.0.1');
    for (const [from, to] of [[client, server] as const, [server, client] as const]) {
      const chunks: Buffer[] = [];
      streams.push(chunks);
      from.on('data', (chunk: Buffer) => chunks.push(chunk)).on('error', () => to.destroy());
      from.pipe(to);
    }
  });
  await once(tap.listen(0, '127.0.0.1'), 'listening');
  return {
    proxy: `http://127.0.0.1:${z.object({ port: z.number() }).parse(tap.address()).port}`,
    requests: proxy.requests,
    keysSeen: () => KEYS.filter((key) => streams.some((chunks) => Buffer.concat(chunks).includes(key))),
    async [Symbol.asyncDispose]() {
      tap.close();
      await proxy[Symbol.asyncDispose]();
    },
  };
}

const testUser = (username: string, more: object = {}) => ({
  identities: [
    { id: 'ops', kind: 'global', token: `\${AISBF_TOKEN_OPS}` },
    { username, harness: true, token: `\${AISBF_TOKEN_${username.toUpperCase()}}`, ...more },
  ],
});

async function aProject() {
  const [network, place] = [await startNetwork(), await aWorkspace()];
  const run = async (keys: object, ...words: readonly string[]) => {
    const file = { nodes: NODES, entry: { url: ENTRY }, proxy: network.proxy, ...keys };
    await place.write('aisbf-check.yaml', JSON.stringify(file));
    return await place.runWith(lab.env, ...words);
  };
  const gate = async (keys: object, ...words: readonly string[]) =>
    documentSchema.parse(JSON.parse((await run(keys, 'gate', '--json', ...words)).stdout));
  const dispose = async () => void (await Promise.all([network, place].map((resource) => resource[Symbol.asyncDispose]())));
  return { network, run, gate, [Symbol.asyncDispose]: dispose };
}

test('over plain HTTP, a default run fetches no key, passes, and lists what it did not test', async () => {
  await using project = await aProject();
  const { exitCode, coverage } = await project.gate(testUser('admin'));
  expect(project.network.requests).toContainEqual(expect.stringContaining(`${ENTRY}/api/u/admin/autoselects`));
  expect(project.network.keysSeen()).toEqual([]);
  expect(exitCode).toBe(0);
  expect(coverage?.notCovered.filter(({ declare }) => declare.includes('API keys')).map(({ area }) => area)).toEqual([
    'provider settings',
    "an administrator's providers and rotations",
  ]);
});

test('a wrong role in the cluster file fetches no key', async () => {
  await using project = await aProject();
  await project.gate(testUser('admin', { role: 'user' }), '--check', 'same-user-config');
  expect(project.network.requests).toContain(`GET ${NODES[0]}/api/u/admin/models`);
  expect(project.network.keysSeen()).toEqual([]);
});

test('a test user who is no administrator keeps all its listings, without a declared role', async () => {
  await using project = await aProject();
  const { checks } = await project.gate(testUser('probe'), '--check', 'same-user-config');
  expect(checks).toMatchObject([{ cells: { pass: 8 } }]);
  expect(project.network.keysSeen()).toEqual([]);
});

test('compareProviderSettings: true fetches the keys, and a later run that does not look resolves nothing', async () => {
  await using project = await aProject();
  const keys = { ...testUser('admin'), mysql: { url: `\${AISBF_MYSQL_URL}` } };
  // The nodes have read the user's rotations before the new one is stored, so they do not list it.
  await project.gate(keys, '--check', 'same-user-config');
  const { schema } = lab.spec.environments.production;
  await lab.mysql.root(
    `INSERT INTO ${schema}.user_rotations (user_id, rotation_id, config) SELECT id, 'late', '{}' FROM ${schema}.users WHERE username = 'admin'`,
  );
  onTestFinished(() => lab.mysql.script(`DELETE FROM ${schema}.user_rotations WHERE rotation_id = 'late'`));
  await project.run({ ...keys, compareProviderSettings: true }, 'nightly', '--record', 'reports/first.ndjson');
  expect(project.network.keysSeen()).toEqual(KEYS);

  await project.run(keys, 'nightly');
  const history = await project.run(keys, 'history');
  expect(history.stdout.match(/UNTESTED|RESOLVED/g), history.stdout).toEqual(['UNTESTED', 'UNTESTED']);
  const replay = await project.run(keys, 'replay', 'reports/first.ndjson');
  expect(replay.stdout).toContain('CANNOT REPLAY');
  expect(replay.stdout).not.toMatch(/^\W*FIXED/m);
});

test("init --list-user-routes learns an administrator's role without fetching a key", async () => {
  await using network = await startNetwork();
  await using place = await aWorkspace();
  const user = ['--user', 'admin', '--user-token-env', 'AISBF_TOKEN_ADMIN', '--list-user-routes'];
  const { stderr } = await place.runWith(lab.env, 'init', '--from', ...NODES, '--proxy', network.proxy, ...user);
  expect(stderr).toMatch(/user "admin" has the role admin, and owns no route\. Its own providers were not read/);
  expect(await readFile(join(place.folder, 'aisbf-check.yaml'), 'utf8')).toContain('role: admin');
  expect(network.keysSeen()).toEqual([]);
});

test("init --list-user-routes reads an ordinary user's own providers over plain HTTP", async () => {
  await using network = await startNetwork();
  await using place = await aWorkspace();
  const user = ['--user', 'alice', '--user-token-env', 'AISBF_TOKEN_ALICE', '--list-user-routes'];
  const { stderr } = await place.runWith(lab.env, 'init', '--from', ...NODES, '--proxy', network.proxy, ...user);
  expect(stderr).toContain('user "alice" has the role user, and owns "user-provider/alice-home"\n');
});
