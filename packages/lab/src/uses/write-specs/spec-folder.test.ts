import { appendFile, copyFile, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { ChatSpec } from './chat-specs.js';
import { updateFolder, writtenSpecFilesIn } from './spec-folder.js';

const specOf = (stem: string, request = 'first'): ChatSpec => ({
  name: stem,
  isSkipped: false,
  specFile: { name: `${stem}.yaml`, text: `- name: ${stem}\n` },
  requestFile: { name: `${stem}.json`, text: `"${request}"\n` },
});

/** Returns a folder into which a first run has written the specs `a` and `b`. */
async function writtenFolder() {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await updateFolder(folder, [specOf('a'), specOf('b')], new Set());
  const path = (name: string) => join(folder, name);
  const read = (name: string) => readFile(path(name), 'utf8');
  const files = async () => Object.fromEntries(await Promise.all((await readdir(folder)).map(async (name) => [name, await read(name)])));
  const update = (specs: readonly ChatSpec[], ...referenced: readonly string[]) =>
    updateFolder(folder, specs, new Set(referenced.map(path)));
  return { folder, path, read, files, update };
}

test("a second run replaces and deletes its own files, and names the team's", async () => {
  const { folder, path, files, update } = await writtenFolder();
  await writeFile(path('notes.json'), '{}');
  await copyFile(path('a.yaml'), path('copy.yaml'));
  expect(await update([specOf('a', 'second')])).toMatchObject({ deleted: ['b.yaml'], kept: ['copy.yaml', 'notes.json'] });
  const signed = expect.stringContaining('Written by');
  expect(await files()).toEqual({ 'a.json': '"second"\n', 'a.yaml': signed, 'copy.yaml': signed, 'notes.json': '{}' });
  expect(await writtenSpecFilesIn(folder)).toEqual([path('a.yaml')]);
});

test.each(['yaml', 'json'])('an edit of the %s file keeps both files of a spec, whether its kind is still sent or not', async (ending) => {
  const { path, files, update } = await writtenFolder();
  for (const stem of ['a', 'b']) await appendFile(path(`${stem}.${ending}`), '\n');
  const before = await files();
  expect(await update([specOf('a', 'second')])).toEqual({ written: [], deleted: [], kept: ['a.json', 'a.yaml', 'b.json', 'b.yaml'] });
  expect(await files()).toEqual(before);
});

test("Git's line ends and a lost request are no edits", async () => {
  const { path, read, files, update } = await writtenFolder();
  const before = await files();
  for (const name of ['a.yaml', 'a.json']) await writeFile(path(name), (await read(name)).replaceAll('\n', '\r\n'));
  await rm(path('b.json'));
  expect(await update([specOf('a'), specOf('b')])).toMatchObject({ kept: [] });
  expect(await files()).toEqual(before);
});

test("a team's file is not replaced because it has the name of a new one", async () => {
  const { path, read, update } = await writtenFolder();
  await writeFile(path('c.json'), '"mine"');
  expect(await update([specOf('c')])).toMatchObject({ written: [], kept: ['c.json'] });
  expect(await read('c.json')).toBe('"mine"');
});

test("a request that a team's spec names is updated, but never deleted", async () => {
  const { files, update } = await writtenFolder();
  expect(await update([specOf('a', 'second')], 'a.json', 'b.json')).toMatchObject({ deleted: [], kept: ['b.json', 'b.yaml'] });
  expect(await files()).toMatchObject({ 'a.json': '"second"\n', 'b.json': '"first"\n' });
});

test('a missing folder has no specs, and a file in its place is refused', async () => {
  const { path } = await writtenFolder();
  expect(await writtenSpecFilesIn(path('new'))).toEqual([]);
  await expect(writtenSpecFilesIn(path('a.json'))).rejects.toThrow('Please give --write-specs a writable folder.');
});
