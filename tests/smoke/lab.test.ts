// commands.test.ts covers the commands that start no lab.
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { aWorkspace, inChildProcess } from '../cli/command-line.js';

const BIN = join(import.meta.dirname, '../../packages/aisbf-check/bin/aisbf-check.js');
const FAULT = 'node-lacks-rotation:aisbf-2';

test('lab runs a diagnosis against a fault, and reproduce finds that fault from the record', async () => {
  await using workspace = await aWorkspace(inChildProcess);
  const diagnose = [process.execPath, BIN, 'diagnose', '--check', 'same-inventory', '--record', 'run.ndjson'];
  const diagnosed = await workspace.run('lab', '--nodes', '2', '--engine', 'native', '--fault', FAULT, '--', ...diagnose);
  expect(diagnosed.exitCode, diagnosed.stderr).toBe(1);

  const reproduced = await workspace.run('reproduce', 'run.ndjson', '--engine', 'native', '--json');
  expect(reproduced.exitCode, reproduced.stderr).toBe(0);
  expect(reproduced.stderr).not.toContain('--python');
  expect(JSON.parse(reproduced.stdout)).toMatchObject({ best: { faults: [FAULT], findsTheSame: true } });
});

test('lab runs a command of another package, which takes the cluster file as its argument', async () => {
  await using workspace = await aWorkspace(inChildProcess);
  const lab = ['lab', '--nodes', '1', '--engine', 'native', '--write-cluster', 'lab.yaml'];
  const { exitCode, stderr } = await workspace.run(...lab, '--', 'nightly', 'lab.yaml', '--check', 'same-version,node-models');
  expect(exitCode, stderr).toBe(0);
});
