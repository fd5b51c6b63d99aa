// A script stands in for Homebrew. tests/package/install/fresh-clone.test.ts has the real packages of Debian.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';
import { installStores } from '../../../packages/lab/src/components/stores/install-stores.js';

let folder: string;
const system = (...programs: readonly string[]) => ({
  missing: ['mariadbd', 'mariadb-install-db', 'redis-server'] as const,
  find: (name: string) => (programs.includes(name) ? join(folder, name) : undefined),
});
const writeBrew = (script: string) => writeFile(join(folder, 'brew'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'aisbf-check-brew-'));
  return () => rm(folder, { recursive: true });
});

test('on macOS, Homebrew installs only what is missing', async () => {
  await writeBrew('echo "$@" > "$0.args"');
  await installStores(vi.fn(), { ...system('brew'), platform: 'darwin', missing: ['redis-server'] });
  expect(await readFile(join(folder, 'brew.args'), 'utf8')).toBe('install redis\n');
});

test('an error of Homebrew fails the install', async () => {
  await writeBrew('exit 1');
  await expect(installStores(vi.fn(), { ...system('brew'), platform: 'darwin' })).rejects.toThrow('Failed to install mariadb and redis');
});

test.each([
  ['darwin', 'there is no Homebrew. Please install the packages that provide mariadbd, mariadb-install-db, redis-server.'],
  ['linux', 'there is no apt-get. Please install the packages that provide mariadbd, mariadb-install-db, redis-server.'],
  ['win32', 'Please use WSL.'],
] as const)('on %s without a package manager, one message says what to do', async (platform, message) => {
  await expect(installStores(vi.fn(), { ...system(), platform })).rejects.toThrow(message);
});
