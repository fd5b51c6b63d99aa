import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { isQuickRun } from '../../support/quick-files.js';

const CORPUS = join(import.meta.dirname, '../../../tools/corpus/run.mjs');

// The whole corpus takes minutes of processor time, so the quick run judges a fixed fifth of it.
it(`${isQuickRun() ? 'one stored record in five' : 'every stored record'} gives the expected findings`, async () => {
  const { stdout, exitCode } = await execa('node', [CORPUS, ...(isQuickRun() ? ['--fifth'] : [])], { reject: false });
  expect(stdout).toMatch(/ 0 differ$/);
  expect(exitCode).toBe(0);
  const planted = [...(/^planted blame.*/m.exec(stdout)?.[0] ?? '').matchAll(/(\w+) (\d+) of (\d+)/g)];
  expect(planted).toHaveLength(5);
  // In a fifth of the records, one upheld claim is more than 1 % of its kind.
  for (const [, kind, rejected, all] of planted)
    expect(Number(rejected) / Number(all), kind).toBeGreaterThanOrEqual(isQuickRun() ? 0.9 : 0.95);
});
