import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';

const root = join(import.meta.dirname, '../../..');

// These scripts are untyped and call internal code, so only running them shows that a change has broken them.
it.each([
  ['scale', ['--nodes', '2', '--routes', '2', '--shards', '2'], /2 shards merged: 6 test cases.*; pass$/],
  ['history', ['--runs', '10'], /^history of 10 runs of 400 test cases/],
])('the benchmark %s runs on a tiny input', async (name, args, result) => {
  const { stdout } = await execa(process.execPath, [`scripts/bench-${name}.mjs`, ...args], { cwd: root });
  expect(stdout).toMatch(result);
});
