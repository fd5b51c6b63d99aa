import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { sessionFolder } from './session-folder.js';

function anOwner() {
  const cache = mkdtempSync(join(tmpdir(), 'aisbf-check-cache-'));
  onTestFinished(() => rmSync(cache, { recursive: true }));
  return { pid: process.pid, env: { XDG_CACHE_HOME: cache }, say: vi.fn(), onEnd: vi.fn<(remove: () => void) => void>() };
}

test('the workers of one process share a private folder, and those of ended processes are removed', () => {
  const owner = anOwner();
  const folder = sessionFolder(owner);
  for (const name of ['99999999-1', '0-1', 'other']) mkdirSync(join(dirname(folder), name));
  expect(sessionFolder(owner)).toBe(folder);
  expect(readdirSync(join(owner.env.XDG_CACHE_HOME, 'aisbf-check/suites'))).toEqual([basename(folder)]);
  expect(statSync(folder).mode & 0o777).toBe(0o700);
});

test('without a writable cache, a temporary folder lasts until the end', () => {
  const owner = anOwner();
  writeFileSync(join(owner.env.XDG_CACHE_HOME, 'aisbf-check'), '');
  const folder = sessionFolder(owner);
  expect(owner.say).toHaveBeenCalledWith(expect.stringContaining('set XDG_CACHE_HOME'));
  expect(existsSync(folder)).toBe(true);
  owner.onEnd.mock.lastCall?.[0]();
  expect(existsSync(folder)).toBe(false);
});
