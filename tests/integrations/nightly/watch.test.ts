import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { watch } from '../../../packages/nightly/src/commands/watch-run.js';
import { aWorkspace, inChildProcess } from '../../cli/command-line.js';
import { inTerminal } from '../../cli/terminal.js';
import { startStoppableNode, startTinyNode, TINY_TOKEN, tinyClusterFile } from '../../cli/tiny-node.js';

const CTRL_C = '\x03';

test('watch shows the state, prints each change, and writes a record on exit', async () => {
  await using workspace = await aWorkspace(inChildProcess);
  await using one = await startTinyNode();
  await using two = await startStoppableNode();
  await workspace.write('aisbf-check.yaml', tinyClusterFile([one, two]));
  const terminal = inTerminal(
    workspace.folder,
    { TINY_TOKEN },
    ['watch', '--every', '1s', '--check', 'node-health,node-models'],
    'changes',
  );
  const changes = () => readFileSync(join(workspace.folder, 'changes'), 'utf8');
  await terminal.until('node-health');
  await terminal.until('next run');
  expect(changes()).toMatch(/^\d\d:\d\d:\d\d {2}watching tiny\n$/);

  await two.stop();
  await terminal.until('✗');
  await terminal.until('next run');
  expect(changes()).toMatch(/^\d\d:\d\d:\d\d {2}NEW +.*n2/m);
  await expect.poll(changes).toMatch(/ {2}CHANGED +n2 stopped responding$/m);
  terminal.press(CTRL_C);
  expect(await terminal.ended).toBe(1);
  const [, last = ''] = /record of the last run: (\S+)/.exec(terminal.shown()) ?? [];
  const kept = readdirSync(join(workspace.folder, 'reports'));
  expect(kept).toContain(last.replace('reports/', ''));
  expect(await workspace.run('changes')).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('\n  n2 stopped responding\n') });
});

test('watch keeps 3 of 7 records: the last healthy run, the run with the change and the last run', async () => {
  await using workspace = await aWorkspace(inChildProcess);
  await using one = await startTinyNode();
  await using two = await startStoppableNode();
  const cluster = await workspace.write('aisbf-check.yaml', tinyClusterFile([one, two]));
  let [run, requests] = [1, 0];
  // Watch reads its clock only between runs, so the node never stops during a run. The minute is the number of the run.
  function now(): Date {
    if (one.requests.length > requests) {
      if (run === 4) void two.stop();
      if (run === 7) process.listeners('SIGINT').at(-1)?.('SIGINT');
      [run, requests] = [run + 1, one.requests.length];
    }
    return new Date(Date.UTC(2030, 0, 1, 0, run));
  }
  const silent = { write: () => true };
  const io = { stdout: silent, stderr: silent, env: { TINY_TOKEN }, cwd: workspace.folder, now, end: () => undefined };
  await watch({ cluster, every: 0, check: ['node-models'] }, io);
  const kept = readdirSync(join(workspace.folder, 'reports'))
    .flatMap((name) => /T00-(\d+)/.exec(name)?.[1] ?? [])
    .map(Number);
  expect(kept).toEqual([4, 5, 7]);
});

test('watch stops when the budget of the cluster file or its time limit is used up', async () => {
  await using workspace = await aWorkspace(inChildProcess);
  await using node = await startTinyNode();
  const file = tinyClusterFile([node]);
  await workspace.write('aisbf-check.yaml', `${file}budget: { requests: 5 }\n`);
  const spent = await workspace.run('watch', '--every', '1s', '--check', 'node-health');
  expect(spent.stderr).toMatch(/^\d+ runs?, 5 requests, 0 chats$/m);
  expect(node.requests).toHaveLength(5);
  await workspace.write('aisbf-check.yaml', file);
  expect(await workspace.run('watch', '--every', '5s', '--for', '1s')).toMatchObject({
    exitCode: 0,
    stderr: expect.stringMatching(/^1 run, /m),
    stdout: expect.stringMatching(/^\S+ {2}watching tiny\n\S+ {2}FOUND +No user identity is declared/),
  });
});
