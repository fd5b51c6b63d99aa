import { join } from 'node:path';
import { execaNode } from 'execa';
import { expect, it } from 'vitest';

// The script is untyped and calls internal code, so only running it shows that a change has broken it.
it('the benchmark scale runs on a tiny input', async () => {
  const script = join(import.meta.dirname, '../../scripts/bench-scale.mjs');
  const { stdout } = await execaNode(script, ['--nodes', '2', '--routes', '2', '--shards', '2']);
  expect(stdout).toMatch(/2 shards merged: 6 tests.*; pass$/);
});
