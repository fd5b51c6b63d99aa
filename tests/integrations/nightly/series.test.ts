import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { aWorkspace, type CommandOutput, type Workspace } from '../../cli/command-line.js';
import { startTinyNode, type TinyNode, tinyClusterFile } from '../../cli/tiny-node.js';
import { type Receivers, startReceivers } from './receivers.js';

/** One node of the cluster fails to list models. Its healthy twin has the same name, as a lab started from a record does. */
let workspace: Workspace;
let receivers: Receivers;
let nodes: readonly TinyNode[];
let twins: readonly TinyNode[];

beforeAll(async () => {
  workspace = await aWorkspace();
  receivers = await startReceivers();
  nodes = [await startTinyNode(), await startTinyNode(), await startTinyNode({ models: false })];
  twins = [await startTinyNode(), await startTinyNode(), await startTinyNode()];
  const notify = 'notify:\n  slack: "$' + '{SLACK}"\n';
  await workspace.write('aisbf-check.yaml', `${tinyClusterFile(nodes)}${notify}`);
  await workspace.write('twin.yaml', `${tinyClusterFile(twins)}${notify}`);
});
afterAll(async () => {
  for (const node of [...nodes, ...twins]) await node[Symbol.asyncDispose]();
  await receivers[Symbol.asyncDispose]();
  await workspace[Symbol.asyncDispose]();
});

const run = (...words: readonly string[]): Promise<CommandOutput> => workspace.runWith({ SLACK: `${receivers.url}/slack` }, ...words);
const page = (): Promise<string> => readFile(join(workspace.folder, 'reports', 'report.html'), 'utf8');
const recordsOfCluster = async (): Promise<readonly string[]> =>
  (await readdir(join(workspace.folder, 'reports'))).filter((name) => name.endsWith('.ndjson')).toSorted();

it('a lab with the same name, a filtered run and a replay do not affect the history, report, messages or last-green of a cluster', async () => {
  expect((await run('nightly')).exitCode).toBe(1);
  const [record = ''] = await recordsOfCluster();
  const before = await page();
  const sent = receivers.received.length;
  expect(sent).toBe(1);

  const twin = await run('nightly', '--cluster', 'twin.yaml');
  expect(twin.stderr).toMatch(/^page reports\/tiny-at-127\.0\.0\.1-\d+\.html$/m);
  const narrowed = await run('nightly', '--node', 'n1', '--check', 'node-models');
  expect(narrowed).toMatchObject({ exitCode: 0, stderr: expect.stringMatching(/^page reports\/tiny-check-node-models-node-n1\.html$/m) });
  const replayed = await run('replay', join('reports', record));
  expect(replayed).toMatchObject({ exitCode: 1, stderr: expect.stringMatching(/^replaying \d+ tests? on tiny at 127\.0\.0\.1:/m) });

  expect([await page(), receivers.received.length]).toEqual([before, sent]);
  const { stdout } = await run('history');
  expect(stdout).toMatch(/^tiny: 1 run from .*\nNEW +error +.*n3/);
  expect(stdout).toMatch(/^ {2}tiny --check node-models --node n1 {2}\(1 run/m);
  expect(stdout).toMatch(/^ {2}tiny at 127\.0\.0\.1:\d+ {2}\(1 run/m);
  expect(stdout).toContain(`\n  tiny replay of ${record}  (1 run`);
  expect(await run('gate', '--baseline', 'last-green')).toMatchObject({
    exitCode: 64,
    stderr: expect.stringContaining('Failed to find a whole run of tiny with exit code 0'),
  });
});

it('replay sends nothing to another cluster without --other-cluster', async () => {
  const [record = ''] = await recordsOfCluster();
  const countRequests = () => twins.reduce((sum, { requests }) => sum + requests.length, 0);
  const before = countRequests();
  expect(await run('replay', join('reports', record), '--cluster', 'twin.yaml')).toMatchObject({
    exitCode: 64,
    stdout: '',
    stderr: expect.stringMatching(/^Failed to replay the record: it is of tiny at .*twin\.yaml names tiny at .*--other-cluster/m),
  });
  expect(countRequests()).toBe(before);
  const confirmed = await run('replay', join('reports', record), '--cluster', 'twin.yaml', '--other-cluster');
  expect(confirmed).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/^FIXED/) });
});

it('a record in another folder says that it starts another history', async () => {
  const nightlyInto = async (record: string) =>
    (await run('nightly', '--cluster', 'twin.yaml', '--check', 'node-models', '--record', record)).stderr;
  expect(await nightlyInto('reports/beside.ndjson')).not.toContain('--record');
  expect(await nightlyInto('other/1.ndjson')).toMatch(
    /^--record starts another history in other\/history\.sqlite\. .* open alerts .*reports\/history/m,
  );
  expect(await nightlyInto('other/2.ndjson')).toMatch(/^--record uses the history in other/m);
});
