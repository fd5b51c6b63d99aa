import { mkdtempDisposable, readdir, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startLab } from 'aisbf-check-lab';
import { execa } from 'execa';
import { afterEach, expect, test, vi } from 'vitest';
import { findDatabaseServer, findRedisServer } from '../../packages/lab/src/components/stores/store-programs.js';
import { chatText } from '../support/openai-client.js';

const temporaryFolder = () => mkdtempDisposable(join(tmpdir(), 'aisbf-check-start-'));

afterEach(() => void vi.unstubAllEnvs());

/** The stores may have been unpacked into the cache that this replaces. */
function useCache(folder: string): void {
  const storeFolders = [findDatabaseServer(), findRedisServer()].map((program = '') => join(program, '..'));
  vi.stubEnv('PATH', [process.env['PATH'], ...storeFolders].join(':')).stubEnv('XDG_CACHE_HOME', folder);
}

async function chatInNewLab(): Promise<string | null | undefined> {
  await using lab = await startLab({ nodes: 1, engine: 'native' });
  return await chatText(lab.clientOptions());
}

test("a lab keeps the compiled code of its processes in the user's cache", async () => {
  await using folder = await temporaryFolder();
  useCache(folder.path);
  expect(await chatInNewLab()).toContain('hello from');
  expect(await readdir(join(folder.path, 'aisbf-check'))).toEqual(['compiled']);
  expect((await readdir(join(folder.path, 'aisbf-check', 'compiled'), { recursive: true })).length).toBeGreaterThan(100);
});

test('a lab starts although its cache cannot be written', async () => {
  await using folder = await temporaryFolder();
  // Permissions would not stop root.
  await writeFile(join(folder.path, 'file'), '');
  useCache(join(folder.path, 'file'));
  expect(await chatInNewLab()).toContain('hello from');
  expect(await readdir(folder.path)).toEqual(['file']);
});

test('importing the lab loads no library that only some labs need', async () => {
  await using folder = await temporaryFolder();
  const list = join(folder.path, 'loaded');
  const notes = new URL('../cli/loaded-modules.mjs', import.meta.url).href;
  const lab = new URL('../../packages/lab/dist/index.js', import.meta.url).href;
  await execa(process.execPath, ['--import', notes, '--import', lab, '--eval', ''], { env: { LOADED_MODULES: list } });
  const loaded = await readFile(list, 'utf8');
  expect(loaded).toContain('/node_modules/undici/');
  expect(loaded).not.toMatch(/\/node_modules\/(execa|node-forge|testcontainers)\//);
});
