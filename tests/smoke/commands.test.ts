// One path through each command that needs no lab. lab.test.ts has the others, and tests/contract has `contract verify`.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import { aWorkspace, type CommandOutput, inChildProcess, type Workspace } from '../cli/command-line.js';
import { startTinyNode, type TinyNode, tinyClusterFile } from '../cli/tiny-node.js';

let workspace: Workspace;
let healthyNodes: readonly TinyNode[];
let brokenNode: TinyNode;
let healthyRun: CommandOutput;
let brokenRun: CommandOutput;

const read = (name: string): Promise<string> => readFile(join(workspace.folder, name), 'utf8');
const documentOf = ({ stdout }: CommandOutput) => documentSchema.parse(JSON.parse(stdout));
const suspectsOf = (ran: CommandOutput) => documentOf(ran).findings[0]?.culprits;
const naming = (text: string) => expect.stringContaining(text);
const NODE_3 = { factor: 'node', level: 'n3' };

beforeAll(async () => {
  workspace = await aWorkspace(inChildProcess);
  healthyNodes = [await startTinyNode(), await startTinyNode(), await startTinyNode()];
  brokenNode = await startTinyNode({ models: false });
  await workspace.write('healthy.yaml', tinyClusterFile(healthyNodes));
  await workspace.write('broken.yaml', tinyClusterFile([...healthyNodes.slice(0, 2), brokenNode]));
  healthyRun = await workspace.run('diagnose', 'healthy.yaml', '--record', 'healthy.ndjson', '--json');
  brokenRun = await workspace.run('diagnose', 'broken.yaml', '--record', 'broken.ndjson', '--json');
});

afterAll(async () => {
  for (const node of [...healthyNodes, brokenNode]) await node[Symbol.asyncDispose]();
  await workspace[Symbol.asyncDispose]();
});

test('init writes a cluster file with the given nodes', async () => {
  const urls = healthyNodes.map(({ url }) => url);
  expect(await workspace.run('init', 'new.yaml', '--token-env', 'TINY_TOKEN', '--from', ...urls)).toMatchObject({ exitCode: 0 });
  const clusterFile = await read('new.yaml');
  for (const url of urls) expect(clusterFile).toContain(url);
});

test('doctor accepts a correct cluster file', async () => {
  expect(await workspace.run('doctor', 'healthy.yaml')).toMatchObject({ exitCode: 0, stdout: naming('n3') });
});

test('diagnose passes a healthy cluster, and names the broken node of another', () => {
  expect([healthyRun.exitCode, brokenRun.exitCode]).toEqual([0, 1]);
  expect(suspectsOf(brokenRun)).toMatchObject([NODE_3]);
});

test('gate fails and writes JUnit', async () => {
  expect(await workspace.run('gate', 'broken.yaml', '--junit', 'junit.xml')).toMatchObject({ exitCode: 1 });
  expect(await read('junit.xml')).toContain('<failure');
});

test('nightly adds its finding to the history', async () => {
  expect(await workspace.run('nightly', '--cluster', 'broken.yaml')).toMatchObject({ exitCode: 1 });
  expect(await workspace.run('history')).toMatchObject({ exitCode: 0, stdout: naming('n3') });
});

test('watch prints the finding and ends when its time is up', async () => {
  const ran = await workspace.run('watch', '--cluster', 'broken.yaml', '--every', '1s', '--for', '1s');
  expect(ran).toMatchObject({ exitCode: 1, stdout: naming('n3') });
});

test('fleet names the broken node of its cluster', async () => {
  await workspace.write('fleet.yaml', 'clusters: [broken.yaml]\n');
  expect(await workspace.run('fleet', 'fleet.yaml')).toMatchObject({ exitCode: 1, stdout: naming('n3') });
});

test('judge gives the document of the recorded run', async () => {
  expect(documentOf(await workspace.run('judge', 'broken.ndjson', '--json'))).toEqual(documentOf(brokenRun));
});

test('changes names the node that changed between two runs', async () => {
  expect(await workspace.run('changes', 'healthy.ndjson', 'broken.ndjson')).toMatchObject({ exitCode: 0, stdout: naming('n3') });
});

test('compare fails on a new finding', async () => {
  expect(await workspace.run('compare', 'healthy.ndjson', 'broken.ndjson')).toMatchObject({ exitCode: 1, stdout: naming('n3') });
});

test('replay fails while the node is still broken', async () => {
  expect(await workspace.run('replay', 'broken.ndjson')).toMatchObject({ exitCode: 1, stdout: naming('n3') });
});

test('merge names the broken node from the records of two shards', async () => {
  const routes = 'routes: [{ id: m1, model: p/m1, identities: [ops] }, { id: m2, model: p/m2, identities: [ops] }]\n';
  await workspace.write('sharded.yaml', (await read('broken.yaml')) + routes);
  for (const index of [1, 2])
    await workspace.run('diagnose', 'sharded.yaml', '--shard', `${index}/2`, '--seed', 'smoke', '--record', `shard-${index}.ndjson`);
  expect(suspectsOf(await workspace.run('merge', 'shard-1.ndjson', 'shard-2.ndjson', '--json'))).toMatchObject([NODE_3]);
});

test('export writes a record without addresses', async () => {
  expect(await workspace.run('export', 'broken.ndjson', '--out', 'exported.ndjson')).toMatchObject({ exitCode: 0 });
  expect(await read('broken.ndjson')).toContain(brokenNode.url);
  expect(await read('exported.ndjson')).not.toContain(brokenNode.url);
});

test('explain prints the page of a check', async () => {
  expect(await workspace.run('explain', 'node-health')).toMatchObject({ exitCode: 0, stdout: naming('/health') });
});

test('completion prints a script for bash', async () => {
  expect(await workspace.run('completion', 'bash')).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/^complete .*aisbf-check/m),
  });
});
