import { join } from 'node:path';
import { execaNode } from 'execa';
import { expect, it } from 'vitest';

it('every stored record gives the expected findings', async () => {
  const { stdout, exitCode } = await execaNode(join(import.meta.dirname, '../../../tools/run.mjs'), ['corpus'], { reject: false });
  expect(stdout).toMatch(/ 0 differ$/);
  expect(exitCode).toBe(0);
  const planted = [...(/^planted blame.*/m.exec(stdout)?.[0] ?? '').matchAll(/(\w+) (\d+) of (\d+)/g)];
  expect(planted).toHaveLength(5);
  for (const [, kind, rejected, all] of planted) expect(Number(rejected) / Number(all), kind).toBeGreaterThanOrEqual(0.95);
});
