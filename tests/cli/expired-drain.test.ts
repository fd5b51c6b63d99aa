import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { nodeHealth } from '../../packages/aisbf-check/src/checks/verify/node-health/check.js';
import { examineCluster } from '../../packages/aisbf-check/src/cli/doctor/examine-cluster.js';
import { loadCluster } from '../../packages/aisbf-check/src/cluster-file/load.js';
import { loadClusterWithoutSecrets } from '../../packages/aisbf-check/src/cluster-file/without-secrets.js';
import { probedNodes } from '../../packages/aisbf-check/src/engine/nodes.js';
import { assess } from '../../packages/aisbf-check/src/run/assess.js';
import { type RunChecksOptions, runChecks } from '../../packages/aisbf-check/src/run/run-checks.js';
import { aProject } from '../integrations/vitest/project.js';
import { startTinyNode, TINY_TOKEN } from './tiny-node.js';

const [first, repaired, broken] = await Promise.all([startTinyNode(), startTinyNode(), startTinyNode({ token: 'another-token' })]);
afterAll(async () => {
  for (const node of [first, repaired, broken]) await node[Symbol.asyncDispose]();
});

const env = { TINY_TOKEN };
const checks = [nodeHealth];
const WARNING = { id: 'waiver-expired', severity: 'warning', title: 'The drain of n2 expired on 2020-01-31' };

async function fileWith(drained: typeof first, expires = '2020-01-31'): Promise<string> {
  const nodes = [
    { id: 'n1', url: first.url },
    { id: 'n2', url: drained.url, drain: { reason: 'new disk', expires } },
  ];
  const identities = [{ id: 'ops', kind: 'global', token: `\${TINY_TOKEN}` }];
  const { folder } = await aProject({
    'aisbf-check.yaml': JSON.stringify({ contract: 'aisbf-0.99', nodes, identities, limits: { observeMs: 0 } }),
  });
  return join(folder, 'aisbf-check.yaml');
}

const run = (options: RunChecksOptions) => runChecks({ env, checks, ...options });

test('an expired drain of a healthy node is a warning', async () => {
  const cluster = await fileWith(repaired);
  expect((await run({ cluster })).document).toMatchObject({ exitCode: 0, findings: [WARNING] });
  expect((await run({ cluster, failOn: 'warning' })).document.exitCode).toBe(1);
});

test.each([
  ['2020-01-31T23:59:59Z', { exitCode: 0, findings: [] }],
  ['2020-02-01T00:00:00Z', { exitCode: 1, findings: [{ culprits: [{ level: 'n2' }] }, WARNING] }],
])('a drain hides a broken node until its last day ends, and the record of %s keeps its result', async (time, expected) => {
  const { document, view } = await run({ cluster: await fileWith(broken), now: new Date(time) });
  expect(document).toMatchObject(expected);
  expect(assess(view.record, checks, { now: new Date('2021-01-01') }).document).toMatchObject(expected);
});

test('a drain also ends in a cluster that was loaded before, as in watch', async () => {
  const cluster = await loadCluster(await fileWith(broken, '2999-01-01'), env);
  expect((await run({ cluster, now: new Date('2999-01-02') })).document.exitCode).toBe(1);
});

test('the node is back for doctor, and for the list of tests in Vitest', async () => {
  const file = await fileWith(repaired);
  expect(probedNodes((await loadClusterWithoutSecrets(file)).cluster)).toHaveLength(2);
  const lines = await examineCluster(await loadCluster(file, env), new AbortController().signal);
  expect(lines).toContainEqual(expect.objectContaining({ title: 'node n2', state: 'ok' }));
  expect(lines).toContainEqual({ title: 'drain', state: 'note', detail: WARNING.title });
});
