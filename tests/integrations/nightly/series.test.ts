import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { aWorkspace, type Ran, type Workspace } from '../../cli/command-line.js';
import { startTinyNode, type TinyNode, tinyClusterFile } from '../../cli/tiny-node.js';
import { type Receivers, startReceivers } from './receivers.js';

/** A cluster of which one node has no listing, and a healthy one elsewhere that has its name: so has a lab that was started from a record. */
let place: Workspace;
let receivers: Receivers;
let nodes: readonly TinyNode[];
let twins: readonly TinyNode[];

beforeAll(async () => {
  place = await aWorkspace();
  receivers = await startReceivers();
  nodes = [await startTinyNode(), await startTinyNode(), await startTinyNode({ models: false })];
  twins = [await startTinyNode(), await startTinyNode(), await startTinyNode()];
  const notify = 'notify:\n  slack: "$' + '{SLACK}"\n';
  await place.write('aisbf-check.yaml', `${tinyClusterFile(nodes)}${notify}`);
  await place.write('twin.yaml', `${tinyClusterFile(twins)}${notify}`);
});
afterAll(async () => {
  for (const node of [...nodes, ...twins]) await node[Symbol.asyncDispose]();
  await receivers[Symbol.asyncDispose]();
  await place[Symbol.asyncDispose]();
});

const run = (...words: readonly string[]): Promise<Ran> => place.runWith({ SLACK: `${receivers.url}/slack` }, ...words);
const page = (): Promise<string> => readFile(join(place.folder, 'reports', 'report.html'), 'utf8');
const recordsOfCluster = async (): Promise<readonly string[]> =>
  (await readdir(join(place.folder, 'reports'))).filter((name) => name.endsWith('.ndjson')).toSorted();

it('a lab of its name, a narrowed run and a replay leave history, page, messages and last-green of a cluster as they are', async () => {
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
  expect(replayed).toMatchObject({ exitCode: 1, stderr: expect.stringMatching(/^replaying \d+ test cases? on tiny at 127\.0\.0\.1:/m) });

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

it('replay sends nothing to another cluster unless that is meant', async () => {
  const [record = ''] = await recordsOfCluster();
  const asked = () => twins.reduce((sum, { requests }) => sum + requests.length, 0);
  const before = asked();
  expect(await run('replay', join('reports', record), '--cluster', 'twin.yaml')).toMatchObject({
    exitCode: 64,
    stdout: '',
    stderr: expect.stringMatching(/^Failed to replay the record: it is of tiny at .*twin\.yaml names tiny at .*--other-cluster/m),
  });
  expect(asked()).toBe(before);
  const meant = await run('replay', join('reports', record), '--cluster', 'twin.yaml', '--other-cluster');
  expect(meant).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/^FIXED/) });
});
