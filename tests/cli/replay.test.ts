import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { readRecord } from '../../packages/aisbf-check/src/record/reader.js';
import { storedText } from '../../packages/aisbf-check/testing/stored/records.js';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { aWorkspace } from './command-line.js';
import { inTerminal } from './terminal.js';
import { startTinyNode, TINY_TOKEN, type TinyNode, tinyClusterFile } from './tiny-node.js';

/** The first node keeps its address, so each file describes the same cluster. */
const fileOf = (nodes: readonly TinyNode[], more = ''): string => `${tinyClusterFile(nodes)}${more}\n`;

test('a warning does not keep a replay red, a missing test does, and the history has the exit code of each replay', async () => {
  await using workspace = await aWorkspace();
  await using first = await startTinyNode();
  await using broken = await startTinyNode({ models: false });
  await using repaired = await startTinyNode();
  const optionalSpec = 'specs: [{ name: optional, request: GET /, severity: warning, expect: { body: Paris } }]';
  async function replayOn(...nodes: TinyNode[]) {
    await workspace.write('aisbf-check.yaml', fileOf(nodes, optionalSpec));
    const { exitCode, stdout } = await workspace.run('replay', 'reports/red.ndjson');
    expect((await workspace.run('history')).stdout).toMatch(new RegExp(`replay of red.ndjson .* exit code ${exitCode}`));
    return [exitCode, /^(.+?) +finding: n2 /m.exec(stdout)?.[1]];
  }
  await workspace.write('aisbf-check.yaml', fileOf([first, broken], optionalSpec));
  expect(await workspace.run('nightly', '--record', 'reports/red.ndjson')).toMatchObject({ exitCode: 1 });

  expect(await replayOn(first, broken)).toEqual([1, 'STILL FAILS']);
  expect(await replayOn(first)).toEqual([1, 'CANNOT REPLAY']);
  expect(await replayOn(first, repaired)).toEqual([0, 'FIXED']);
});

test('replay verifies a finding about the cluster file, which has no test', async () => {
  await using workspace = await aWorkspace();
  await using node = await startTinyNode();
  const waiver = 'waivers: [{ finding: node-unreachable, culprits: [n1], reason: moving, expires: "2020-01-01" }]';
  const outcomes = async () => JSON.parse((await workspace.run('replay', 'red.ndjson', '--json')).stdout).findings;
  await workspace.write('aisbf-check.yaml', fileOf([node], waiver));
  expect(await workspace.run('gate', '--quick', '--fail-on', 'warning', '--record', 'red.ndjson')).toMatchObject({ exitCode: 1 });
  expect(await outcomes()).toContainEqual(expect.objectContaining({ id: 'waiver-expired', outcome: 'still-fails' }));
  await workspace.write('aisbf-check.yaml', fileOf([node]));
  expect(await outcomes()).toContainEqual(expect.objectContaining({ id: 'waiver-expired', outcome: 'fixed' }));
});

test('in a terminal, replay sends nothing until the node of a cooldown warning was restarted', async () => {
  await using workspace = await aWorkspace();
  await using node = await startTinyNode();
  await workspace.write('aisbf-check.yaml', fileOf([node], 'allow: [spends]'));
  await workspace.write('red.ndjson', storedText('node-old-provider-key@current'));
  const terminal = inTerminal(workspace.folder, { TINY_TOKEN }, ['replay', 'red.ndjson', '--other-cluster'], '/dev/tty');
  await terminal.until('so repair');
  await terminal.until('Have you done that?');
  terminal.press('\r');
  expect(await terminal.ended).toBe(1);
  expect(node.requests).toEqual([]);
});

test('replay watches for the whole observation period, although the recorded run was shorter', async () => {
  await using workspace = await aWorkspace();
  await using lab = await startLab({ nodes: 1, engine: 'native' });
  const run = (...words: string[]) => workspace.runWith(lab.env, ...words, '--cluster', 'aisbf-check.yaml');
  await workspace.write('aisbf-check.yaml', stringify({ ...parse(lab.clusterFile), limits: { observeMs: 5000 } }));
  await lab.inject('redis-read-only');
  expect(await run('diagnose', '--check', 'redis-health', '--record', 'red.ndjson')).toMatchObject({ exitCode: 1 });
  await lab.revert();
  for (const filter of [[], ['--test-case', 'redis-health/-/-/-/-/writes']]) {
    expect(await run('replay', 'red.ndjson', ...filter, '--record', 'replay.ndjson')).toMatchObject({ exitCode: 0 });
    const { observations } = await readRecord(join(workspace.folder, 'replay.ndjson'));
    const redisProbes = observations.filter(({ question }) => question.kind === 'redis');
    expect(Math.max(...redisProbes.map(({ atMs }) => atMs))).toBeGreaterThan(4500);
  }
  await lab.inject('redis-emptied');
  expect(await run('diagnose', '--check', 'redis-health,node-health', '--record', 'red.ndjson')).toMatchObject({ exitCode: 1 });
  expect((await run('replay', 'red.ndjson', '--test-case', 'redis-health/-/-/-/-/keys')).stdout).toMatch(/^STILL FAILS +finding/m);
});
