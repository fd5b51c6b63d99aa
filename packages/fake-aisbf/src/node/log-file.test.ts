import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { openLogFiles } from './log-file.js';

let home: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'aisbf-check-home-'));
});
afterEach(() => rm(home, { recursive: true, force: true }));

const file = (name: string): string => join(home, '.local', 'var', 'log', 'aisbf', name);

test('appends to the log file of a release that does not run as root', async () => {
  openLogFiles(home)('first');
  openLogFiles(home)('second');
  expect(await readFile(file('aisbf.log'), 'utf8')).toBe('first\nsecond\n');
  expect(await readFile(file('aisbf_error.log'), 'utf8')).toBe('');
});

test('throws if the log folder cannot be created', async () => {
  // A file at that path simulates an unwritable disk, whichever user runs the test.
  await writeFile(join(home, '.local'), '');
  expect(() => openLogFiles(home)).toThrow(/ENOTDIR|EEXIST/);
});

test('ignores a line that cannot be written', async () => {
  const log = openLogFiles(home);
  await rm(join(home, '.local'), { recursive: true });
  expect(() => log('lost')).not.toThrow();
});
