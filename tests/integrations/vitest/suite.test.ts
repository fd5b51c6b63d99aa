import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { execa } from 'execa';
import { startFakeAisbf } from 'fake-aisbf';
import { afterEach, beforeEach, expect, expectTypeOf, test } from 'vitest';
import { z } from 'zod';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { readRecord } from '../../../packages/aisbf-check/src/record/reader.js';
import { assess } from '../../../packages/aisbf-check/src/run/assess.js';
import type { SuiteOptions } from '../../../packages/aisbf-check/src/vitest/options.js';
import { planSuite } from '../../../packages/aisbf-check/src/vitest/suite-plan.js';
import { runForSuite } from '../../../packages/aisbf-check/src/vitest/suite-run.js';
import { testNodes } from '../../../packages/aisbf-check/src/vitest/test-nodes.js';
import { startTinyNode, TINY_TOKEN, type TinyNode, tinyClusterFile } from '../../cli/tiny-node.js';
import { startCluster } from '../../runner/specs/scripted-cluster.js';
import { certificateFor } from '../../support/certificates.js';
import { PLAIN_CONFIG } from './project.js';

const root = join(import.meta.dirname, '../../..');
let folder: string;
let tiny: readonly TinyNode[];
const countRequests = (): number => tiny.flatMap(({ requests }) => requests).length;
const writeCluster = (more = '') => writeFile(join(folder, 'aisbf-check.yaml'), tinyClusterFile(tiny) + more);

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'aisbf-check-suite-'));
  tiny = await Promise.all([startTinyNode(), startTinyNode(), startTinyNode({ token: 'another-token' })]);
  await writeCluster();
});
afterEach(async () => {
  for (const node of tiny) await node[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

/** Does what `clusterTests` does in `testFile`, without defining tests. */
async function call(testFile: string, options: SuiteOptions<string> = {}) {
  const plan = await planSuite({ cluster: join(folder, 'aisbf-check.yaml'), env: { TINY_TOKEN }, ...options });
  const run = await runForSuite(plan, {
    folder,
    testFile,
    onRerun: undefined,
    say: () => undefined,
    cancellation: new AbortController().signal,
  });
  return { ...run.result, seed: run.result.view.ctx.seed, nodes: testNodes(plan, run) };
}

const vitestResults = z.object({
  testResults: z.array(z.object({ assertionResults: z.array(z.object({ title: z.string(), status: z.string() })) })),
});

test('two parallel files share one run, list its finding first, and give Allure the same id with either naming style', async () => {
  await mkdir(join(folder, 'node_modules'));
  await symlink(join(root, 'packages', 'aisbf-check'), join(folder, 'node_modules', 'aisbf-check'));
  for (const name of ['vitest', 'allure-vitest']) await symlink(join(root, 'node_modules', name), join(folder, 'node_modules', name));
  await writeFile(join(folder, 'vitest.config.mjs'), PLAIN_CONFIG);
  const files = { a: "checks: ['identities'], record: 'run.ndjson'", b: "nodes: ['n3'], names: 'sentence'" };
  for (const [name, options] of Object.entries(files))
    await writeFile(
      join(folder, `${name}.test.mjs`),
      `import { clusterTests } from 'aisbf-check/vitest';\nawait clusterTests({ ${options} });`,
    );
  const args = ['run', '--maxWorkers=2', '--reporter=json', '--outputFile=tests.json', '--reporter=allure-vitest/reporter'];
  await execa(process.execPath, [join(root, 'node_modules/vitest/vitest.mjs'), ...args], {
    cwd: folder,
    env: { PATH: process.env['PATH'] ?? '', HOME: folder, TINY_TOKEN },
    extendEnv: false,
    reject: false,
  });
  const [first, second] = vitestResults
    .parse(JSON.parse(await readFile(join(folder, 'tests.json'), 'utf8')))
    .testResults.map(({ assertionResults }) => assertionResults[0]);
  expect(first).toEqual({ title: expect.stringMatching(/^finding: .*n3/), status: 'failed' });
  expect(second).toEqual(first);
  expect((await readRecord(join(folder, 'run.ndjson'))).ended?.spent.requests).toBe(countRequests());

  const results = join(folder, 'allure-results');
  const names = (await readdir(results)).filter((name) => name.endsWith('-result.json'));
  const allure = await Promise.all(names.map(async (name): Promise<unknown> => JSON.parse(await readFile(join(results, name), 'utf8'))));
  const historyId = 'identities/n3/ops/-/-/accepted';
  const labels = expect.arrayContaining([{ name: 'finding', value: 'node-lacks-global-token' }]);
  for (const name of [expect.stringContaining(' > on n3 as ops (token)'), expect.stringContaining('as ops on n3')])
    expect(allure).toContainEqual(
      expect.objectContaining({ name, historyId, status: 'failed', labels, description: expect.stringContaining('**Cause:**') }),
    );
});

test('different tokens or a repeated call start a new run', async () => {
  const { seed } = await call('a');
  expect((await call('b')).seed).toBe(seed);
  expect((await call('c', { env: { TINY_TOKEN: 'another-token' } })).seed).not.toBe(seed);
  expect((await call('a')).seed).not.toBe(seed);
});

test.each<SuiteOptions>([{ nodes: ['n1'] }, { nodes: ['n1'], checks: ['identities'], run: 'own' }])(
  '%j narrows the run',
  async (options) => {
    const { view, nodes } = await call('a', options);
    expect(new Set(view.cases.map(({ test }) => test.node))).toEqual(new Set(['n1']));
    expect(nodes.map(({ id }) => id)).toEqual(['n1']);
  },
);

test('a typo is a compile error, and fails before any request is sent', async () => {
  expectTypeOf<{ checks: ['route-matrix'] }>().toExtend<SuiteOptions>();
  expectTypeOf<{ checks: ['route-matirx'] }>().not.toExtend<SuiteOptions>();
  await expect(call('a', { checks: ['route-matirx'] })).rejects.toThrow('the nearest is "route-matrix"');
  await expect(call('a', { names: 'sentence', nodes: ['n9'] })).rejects.toThrow('there is no such node');
  expect(countRequests()).toBe(0);
});

test('a request of a test carries the token, is recorded without it, and changes no finding', async () => {
  const path = join(folder, 'run.ndjson');
  const { nodes, document } = await call('a', { record: path });
  const responses = await Promise.all(nodes.map(({ request }) => request('GET /health', { as: 'ops' })));
  expect(responses.map(({ status }) => status)).toEqual([200, 200, 403]);
  expect(responses[0]?.json()).toEqual({ status: 'ok' });
  expect(await nodes[0]?.request('/mine')).toMatchObject({ status: 401 });
  await expect(nodes[0]?.request('POST /mine')).rejects.toThrow('runs only as the dedicated test user');
  await expect(nodes[0]?.request('/mine', { as: 'opps' })).rejects.toThrow('did you mean ops?');
  const record = await readRecord(path);
  expect(record.observations.at(-1)?.question).toMatchObject({ path: '/mine' });
  expect(record.ended?.spent.requests).toBe(countRequests());
  expect(await readFile(path, 'utf8')).not.toContain(TINY_TOKEN);
  const titles = ({ findings }: typeof document) => findings.map(({ title }) => title);
  expect(titles(assess(record, allChecks, { now: new Date() }).document)).toEqual(titles(document));
});

test('a request with a method other than GET follows the rules for specs', async () => {
  await using node = await startFakeAisbf();
  const identities = `[{ id: ops, kind: global, token: "\${OPS}" }, { id: probe, kind: user, username: alice, harness: true, token: "\${PROBE}" }]`;
  await writeFile(join(folder, 'aisbf-check.yaml'), `name: fake\nnodes: [{ id: n1, url: "${node.url}" }]\nidentities: ${identities}\n`);
  const record = join(folder, 'run.ndjson');
  const requestWith = async (allow: SuiteOptions['allow']) => {
    const env = { OPS: node.globalToken, PROBE: node.user.token };
    const [first] = (await call('a', { env, allow, record, checks: ['same-version'], run: 'own' })).nodes;
    return first?.request ?? expect.unreachable();
  };
  const line = 'POST /api/v1/chat/completions';
  const json = { model: 'alpha/chat-model', messages: [{ role: 'user', content: 'hi' }] };

  const readOnly = await requestWith([]);
  await expect(readOnly(line, { as: 'ops', json })).rejects.toThrow('Please allow spends');
  await expect(readOnly(line, { as: 'ops', json, effect: 'read' })).rejects.toThrow('its effect is always spends');
  await expect(readOnly('DELETE /x', { as: 'probe' })).rejects.toThrow('Please allow mutates');
  expect(await readOnly('/version', { headers: { authorization: 'Bearer wrong' } })).toMatchObject({ status: 403 });
  expect(node.requests()).toEqual([]);

  const request = await requestWith(['spends', 'mutates']);
  await expect(request('DELETE /x', { as: 'probe' })).rejects.toThrow('production');
  expect((await request(line, { as: 'ops', json })).json()).toHaveProperty('choices');
  expect((await readRecord(record)).ended?.spent.completions).toBe(1);
  node.behave({ kind: 'status', status: 500 });
  expect((await request(line, { as: 'ops', json })).status).toBe(500);
  const calls = node.requests().length;
  await expect(request(line, { as: 'ops', json })).rejects.toThrow('Failed to send');
  expect(node.requests()).toHaveLength(calls);
});

test('the run and the requests of its tests share one budget', async () => {
  const budget = 40;
  await writeCluster(`budget: { requests: ${budget} }\n`);
  const [node] = (await call('a', { checks: ['same-version'], run: 'own' })).nodes;
  expect(countRequests()).toBeLessThan(budget);
  for (let left = budget - countRequests(); left > 0; left--) await node?.request('/');
  await expect(node?.request('/')).rejects.toThrow(`the budget of ${budget} requests is used up`);
  expect(countRequests()).toBe(budget);
});

test('a check that is passed as an object replaces the known one, and is alone in a run of its own', async () => {
  const check = { ...(allChecks.find(({ id }) => id === 'identities') ?? expect.unreachable()), title: 'mine' };
  const titlesWith = async (options: SuiteOptions) =>
    (await planSuite({ cluster: join(folder, 'aisbf-check.yaml'), env: { TINY_TOKEN }, checks: [check], ...options })).subject.checks.map(
      ({ title }) => title,
    );
  expect(await titlesWith({ run: 'shared' })).toEqual(allChecks.map(({ id, title }) => (id === check.id ? 'mine' : title)));
  expect(await titlesWith({ nodes: ['n1'] })).toEqual(['mine']);
  await expect(titlesWith({ nodes: ['n9'] })).rejects.toThrow('there is no such node');
});

test('a request of a test is recorded after the run, and its options are checked', async () => {
  const record = join(folder, 'run.ndjson');
  const { nodes, view } = await call('a', { record, checks: ['same-version'], run: 'own' });
  const { request } = nodes[0] ?? expect.unreachable();
  expect(await request('/health', { as: 'nobody' })).toMatchObject({ status: 401 });
  const { started, observations, ended } = await readRecord(record);
  const { at, atMs, round, durationMs } = observations.at(-1) ?? expect.unreachable();
  expect(round).toBe(Number(view.record.observations.at(-1)?.round) + 1);
  expect(atMs).toBe(Date.parse(at) - Date.parse(started.at));
  expect(ended?.durationMs).toBe(atMs + durationMs);
  const misspelt = { as: 'ops', header: {} };
  await expect(request('/', misspelt)).rejects.toThrow('there is no option header');
  await expect(request('/', { timeoutMs: -1 })).rejects.toThrow(/^Failed to send GET \/ to n1: timeoutMs: /);
});

test('a run with mutates trusts the authorities that the test file has set', async ({ onTestFinished }) => {
  const pems = certificateFor('127.0.0.1', 1);
  let requests = 0;
  const server = createServer(pems, (_, response) => response.end(String(++requests)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const trusted = getCACertificates();
  onTestFinished(() => {
    setDefaultCACertificates(trusted);
    server.close();
  });
  setDefaultCACertificates([pems.cert]);
  await writeFile(join(folder, 'aisbf-check.yaml'), `nodes: ["https://127.0.0.1:${Object(server.address()).port}"]`);
  await call('a.test.ts', { allow: ['mutates'], checks: ['node-health'], run: 'own' });
  expect(requests).toBeGreaterThan(0);
});

test('a plain GET neither freezes a real user nor gives a token to a provider', async () => {
  const { cluster, env, received } = await startCluster('- { name: a, request: GET / }', () => ({}), { nodeIds: ['n1'] });
  const { request } = (await call('a', { cluster, env, checks: ['specs'], run: 'own' })).nodes[0] ?? expect.unreachable();
  const [listing, forwarded] = ['/api/u/alice/models', '/api/v1/files?provider=beta'];
  const sent = () => received.map(({ url }) => url).filter((url) => url === listing || url === forwarded);
  await expect(request(listing, { as: 'alice' })).rejects.toThrow('mayFreezeConfig');
  await expect(request(forwarded, { as: 'ops' })).rejects.toThrow('mayForwardToken');
  expect(sent()).toEqual([]);
  expect(await request(listing, { as: 'alice', mayFreezeConfig: true })).toMatchObject({ status: 200 });
  expect(await request('/api/u/probe/models', { as: 'probe' })).toMatchObject({ status: 200 });
  expect(sent()).toEqual([listing]);
});
