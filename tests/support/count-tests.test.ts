import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';

const VITEST = join(import.meta.dirname, '../../node_modules/vitest/vitest.mjs');

const FILES = {
  'vitest.config.ts': `import { countTests } from ${JSON.stringify(join(import.meta.dirname, 'count-tests.ts'))};
    export default { plugins: [countTests('counts.json')], test: { globals: true, isolate: false, maxWorkers: 1 } };`,
  'mixed.test.js': "test('a', () => {}); test('b', () => {}); test('c', () => expect.fail()); test.skip('d'); test.todo('e');",
  'failed-hook.test.js': "test('a', () => {}); afterAll(() => expect.fail());",
  'failed-import.test.js': "import './missing.js';",
  'empty.test.js': '',
};

test.each([
  ['--reporter=verbose --reporter=junit --outputFile.junit=own', '<testsuites'],
  ['--reporter json --outputFile own', '"numPassedTests":3'],
])('with %s, the tests and broken files are counted, and the report is written', async (options, report) => {
  const cwd = await mkdtemp(join(tmpdir(), 'aisbf-check-counts-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  for (const [name, text] of Object.entries(FILES)) await writeFile(join(cwd, name), text);
  const { all } = await execa(process.execPath, [VITEST, 'run', ...options.split(' ')], { cwd, reject: false, all: true });
  const read = (name: string) => readFile(join(cwd, name), 'utf8').catch(() => expect.fail(all));
  expect(JSON.parse(await read('counts.json'))).toEqual({ passed: 3, failed: 4, skipped: 2 });
  expect(await read('own')).toContain(report);
});
