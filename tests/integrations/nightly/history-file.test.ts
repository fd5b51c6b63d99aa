import { chmodSync, chownSync, linkSync, lstatSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { pick } from 'es-toolkit';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { HistoryStore } from '../../../packages/nightly/src/history/store.js';
import { aWorkspace } from '../../cli/command-line.js';

const ROOT = join(import.meta.dirname, '../../..');
const NOBODY = 65_534;

/** The mounts of the script exist only for it. */
const withOwnMounts = (script: string, cwd = ROOT) => execa('unshare', ['-rm', 'sh', '-ec', script], { cwd, env: { ROOT }, reject: false });
const canMount = (await withOwnMounts('mount -t tmpfs none tests')).exitCode === 0;

test('a write keeps the inode of the history, and so its owner, mode, ACL and hard links', async () => {
  await using workspace = await aWorkspace();
  const file = join(workspace.folder, await workspace.write('history.sqlite', ''));
  chmodSync(file, 0o660);
  if (process.getuid?.() === 0) chownSync(file, NOBODY, NOBODY);
  linkSync(file, `${file}.link`);
  const setUp = () => pick(statSync(file), ['ino', 'uid', 'gid', 'mode', 'nlink']);
  const before = setUp();
  using store = new HistoryStore(file);
  store.addUploads('bucket', ['a']);
  expect(setUp()).toEqual(before);
  using linked = new HistoryStore(`${file}.link`);
  expect(linked.uploads('bucket')).toEqual(['a']);
});

test.for([0o644, 0o444])('a history that its user cannot write is continued in a folder that they can (mode %i)', async (mode) => {
  await using workspace = await aWorkspace();
  const file = join(workspace.folder, 'history.sqlite');
  using store = new HistoryStore(file);
  store.addUploads('bucket', ['a']);
  chmodSync(file, mode);
  chmodSync(workspace.folder, 0o777);
  // Root may write any file.
  const isRoot = process.getuid?.() === 0;
  if (isRoot) process.seteuid?.(NOBODY);
  try {
    store.addUploads('bucket', ['b']);
  } finally {
    if (isRoot) process.seteuid?.(0);
  }
  expect(store.uploads('bucket')).toEqual(['a', 'b']);
});

test('the first write keeps a symbolic link whose target does not exist yet', async () => {
  await using workspace = await aWorkspace();
  const link = join(workspace.folder, 'history.sqlite');
  symlinkSync('target.sqlite', link);
  using _store = new HistoryStore(link);
  expect(lstatSync(link).isSymbolicLink()).toBe(true);
  expect(readFileSync(join(workspace.folder, 'target.sqlite'), 'latin1')).toMatch(/^SQLite/);
});

test.skipIf(!canMount)('a history that is mounted as a single file is refused with the remedy', async () => {
  await using workspace = await aWorkspace();
  for (const name of ['outside.sqlite', 'reports/history.sqlite']) await workspace.write(name, '');
  const script = 'mount --bind outside.sqlite reports/history.sqlite; node "$ROOT/packages/aisbf-check/bin/aisbf-check.js" history';
  expect((await withOwnMounts(script, workspace.folder)).stderr).toContain('Please mount its folder instead of the single file.');
});

test.skipIf(!canMount)('a disk with room for the copy only leaves the file as it was', async () => {
  await using workspace = await aWorkspace();
  const module = JSON.stringify(join(ROOT, 'packages/nightly/src/history/replace-content.ts'));
  await workspace.write('replace.ts', `import { replaceContent } from ${module};\nreplaceContent('disk/file', 'disk/copy');`);
  const script = `mkdir disk; mount -t tmpfs -o size=1m none disk
    echo before > disk/file; ln disk/file disk/link; head -c 700000 /dev/zero > disk/copy
    "$ROOT/node_modules/.bin/jiti" replace.ts || test disk/file -ef disk/link && cat disk/file`;
  expect(await withOwnMounts(script, workspace.folder)).toMatchObject({ stdout: 'before', stderr: expect.stringContaining('ENOSPC') });
});
