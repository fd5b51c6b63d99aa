import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { outputFolder } from './output-folder.js';

test('a second reproduction of a record gets the next free folder, unless it writes other files', async () => {
  const cwd = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  const usual = join('reports', 'reproduce-bug');
  for (const folder of [usual, `${usual}-2`]) {
    await mkdir(join(cwd, folder), { recursive: true });
    await writeFile(join(cwd, folder, 'repro.test.ts'), 'edited');
  }
  const lines: string[] = [];
  expect(outputFolder('bug.ndjson', { cwd }, (line) => lines.push(line))).toBe(`${usual}-3`);
  expect(outputFolder('bug.ndjson', { cwd, config: ['aisbf'] }, (line) => lines.push(line))).toBe(usual);
  expect(lines).toEqual([expect.stringContaining(`goes to ${usual}-3`)]);
});
