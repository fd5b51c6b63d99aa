import { readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { parseEnv } from 'node:util';
import { execa } from 'execa';
import { afterAll, afterEach, expect, test } from 'vitest';
import { aWorkspace, inChildProcess } from '../cli/command-line.js';
import { startTinyNode, TINY_TOKEN } from '../cli/tiny-node.js';
import { pluginConfig } from '../integrations/vitest/project.js';

const root = join(import.meta.dirname, '../..');
const [production, local, place] = await Promise.all([startTinyNode(), startTinyNode(), aWorkspace(inChildProcess)]);

// The token is in a file, because the lab empties only variables.
const clusterAt = (url: string): string => `
nodes: [{ id: n1, url: "${url}" }]
identities: [{ id: ops, kind: global, token: { file: ops.token } }]
limits: { observeMs: 0 }
specs: [{ name: healthy, as: ops, request: GET /health }]`;

await place.write('ops.token', TINY_TOKEN);
await place.write('production.yaml', clusterAt(production.url));
await place.write('local.yaml', clusterAt(local.url));
// This address reaches the node on loopback, but is not a loopback address.
await place.write('remote.yaml', clusterAt(production.url.replace('127.0.0.1', '0.0.0.0')));
await place.write('vitest.config.mjs', pluginConfig("{ cluster: 'production.yaml' }"));
await symlink('production.yaml', join(place.folder, 'link.yaml'));
await symlink(join(root, 'node_modules'), join(place.folder, 'node_modules'));

const labWords = [join(root, 'bin/aisbf-check.js'), 'lab', '--engine', 'native', '--cluster', 'production.yaml'];
const lab = execa(process.execPath, labWords, { cwd: place.folder, reject: false });
afterAll(async () => {
  lab.kill('SIGINT');
  await lab;
  await Promise.all([production, local, place].map((resource) => resource[Symbol.asyncDispose]()));
});

async function variablesOfLab() {
  for await (const line of createInterface(lab.stderr)) {
    const envFile = /\. (\S+lab\.env)/.exec(line)?.[1];
    if (envFile !== undefined) return parseEnv(await readFile(envFile, 'utf8'));
  }
  throw new Error(`the lab did not start: ${(await lab).stderr}`);
}

const env = await variablesOfLab();
const run = (line: string, variables = {}) => place.runWith({ ...env, ...variables }, ...line.split(' '));
const node = (...words: readonly string[]) => execa(process.execPath, words, { cwd: place.folder, env, reject: false, all: true });

afterEach(() => expect(production.requests).toEqual([]));

test.each([
  ['gate production.yaml --check specs', {}],
  ['nightly --cluster link.yaml --check specs', {}],
  ['gate --check specs', { AISBF_CHECK_CLUSTER: 'production.yaml' }],
  ['doctor --cluster production.yaml', {}],
])('%s %j tests the lab, and says so', async (line, variables) => {
  const { stdout, stderr } = await run(line, variables);
  expect(stderr.match(/stands for the lab/g), stderr).toHaveLength(1);
  expect(stdout).toMatch(/1 passed|n1/);
});

test('so does Vitest, with the file in its configuration', async () => {
  const { exitCode, all } = await node(join(root, 'node_modules/vitest/vitest.mjs'), 'run', '--no-cache');
  expect({ exitCode, all }).toEqual({ exitCode: 0, all: expect.stringContaining('production.yaml stands for the lab') });
});

test('a program gets the lab for the imitated file, and no run on another machine', async () => {
  const program = `import { runChecks } from 'aisbf-check';
    import { loadCluster } from 'aisbf-check/runs';
    console.log((await loadCluster('production.yaml', process.env)).nodes[0].url);
    await runChecks({ cluster: await loadCluster('remote.yaml', {}), env: {} });`;
  const { stdout, stderr } = await node('--input-type=module', '--eval', program);
  expect(stdout).toBe(env['NODES']);
  expect(stderr).toContain('0.0.0.0 is another machine');
});

test.each([
  ['gate remote.yaml --wait 5s', 'Failed to test remote.yaml: this command runs in a lab'],
  ['doctor --cluster remote.yaml', 'this command runs in a lab'],
  ['gate --against remote.yaml', 'Failed to test remote.yaml'],
  ['gate --against production.yaml', 'Failed to compare with production.yaml'],
])('%s is refused', async (line, message) => {
  expect(await run(line)).toMatchObject({ exitCode: 64, stderr: expect.stringContaining(message) });
});

test('a plan, and a cluster on loopback, are not refused', async () => {
  expect(await run('gate remote.yaml --plan')).toMatchObject({ exitCode: 0 });
  expect(await run('gate local.yaml --check specs')).toMatchObject({ exitCode: 0 });
  expect(local.requests).toContain('GET /health');
});

test('the variables of a lab that has ended refuse nothing', async () => {
  await using other = await startTinyNode();
  await place.write('other.yaml', clusterAt(other.url.replace('127.0.0.1', '0.0.0.0')));
  expect(await run('gate other.yaml --check specs', { AISBF_LAB_CLUSTER: join(place.folder, 'gone.yaml') })).toMatchObject({ exitCode: 0 });
});
