import { copyFile, cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { AGENT, type Change, chatsWith, cluster, specsOfChats } from '../../../testing/application-chats.js';
import { traitsOf } from './chat-traits.js';
import { existingSpecs } from './existing-specs.js';
import { updateFolder, writtenSpecFilesIn } from './spec-folder.js';

const TRIAGE = 'rotation-triage-31ea11e2';
const CLAIMS = 'rotation-claims-67a4867a';
const [SPEC, REQUEST] = [`${TRIAGE}.yaml`, `${TRIAGE}.json`];
const EXPECTATION = '  # The zip code is a text.\n  expect: {content:  {contains: 01234}}\n';

const sends = (body: object, change: Change = {}): Change => ({ json: JSON.stringify(body, null, 2), ...traitsOf(body), ...change });
const agent = (content: string, change?: Change): Change => sends({ messages: [{ role: 'system', content }] }, change);
const claims = (prompt: string, change?: Change): Change => agent(prompt, { model: 'rotation/claims', tools: ['get_claim'], ...change });
const version = (number: string): Change => ({ headers: { ...AGENT, 'x-app-version': number } });
const PICTURE = sends({ messages: [{ role: 'user', content: [{ type: 'image_url' }] }] });

async function aFolder() {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const path = (name: string) => join(folder, name);
  const read = (name: string) => readFile(path(name), 'utf8');
  const edit = async (name: string, change: (text: string) => string) => writeFile(path(name), change(await read(name)));
  const files = async () => Object.fromEntries(await Promise.all((await readdir(folder)).map(async (name) => [name, await read(name)])));
  async function update(chats: readonly Change[], ...referenced: readonly string[]) {
    const specs = specsOfChats(chatsWith(chats), cluster, (await existingSpecs(folder, cluster)).all);
    return updateFolder(folder, specs, { referenced: new Set(referenced.map(path)), stillSent: new Set() });
  }
  const addExpectation = (name = SPEC) => edit(name, (text) => text + EXPECTATION);
  const specIn = async (name = SPEC) => parse(await read(name))[0];
  async function format() {
    for (const name of await readdir(folder)) {
      if (name.endsWith('.json')) await edit(name, (text) => JSON.stringify(JSON.parse(text)));
      else if (name.endsWith('.yaml')) await edit(name, (text) => text.replaceAll('"', "'").replace('- name', '\n---\n-\n  name'));
      await edit(name, (text) => text.replaceAll('\n', '\r\n'));
    }
  }
  return { folder, path, read, edit, files, update, addExpectation, specIn, format };
}

/** Returns a folder into which a first run has written the specs of two routes. */
async function writtenFolder() {
  const folder = await aFolder();
  await folder.update([agent('First.', version('1.10')), claims('First.')]);
  return folder;
}

test("a second run replaces and deletes its own files, and names the team's", async () => {
  const { folder, path, files, update } = await writtenFolder();
  await writeFile(path('notes.json'), '{}');
  await copyFile(path(SPEC), path('copy.yaml'));
  expect(await update([agent('Second.')])).toMatchObject({ deleted: [`${CLAIMS}.yaml`], kept: ['copy.yaml', 'notes.json'] });
  const fresh = await aFolder();
  await fresh.update([agent('Second.')]);
  expect(await files()).toEqual({ ...(await fresh.files()), 'copy.yaml': expect.stringContaining('Written by'), 'notes.json': '{}' });
  expect(await writtenSpecFilesIn(folder)).toEqual([path(SPEC)]);
});

test('an expectation stays as the team wrote it, while request and headers follow in every run', async () => {
  const { read, update, addExpectation, specIn } = await writtenFolder();
  await addExpectation();
  for (const number of ['2.0', '3.0']) {
    expect(await update([agent(`Prompt ${number}`, version(number))])).toMatchObject({ kept: [], outOfDate: [] });
    expect(await read(REQUEST)).toContain(`Prompt ${number}`);
    expect((await specIn()).headers).toEqual(version(number).headers);
    expect((await read(SPEC)).slice(-EXPECTATION.length)).toBe(EXPECTATION);
  }
});

test.each(['Own/1.0', 'Desk/1.0 # The balancer needs it.'])('headers that the team has changed to %j stay', async (own) => {
  const { read, edit, update } = await writtenFolder();
  await edit(SPEC, (text) => text.replace('Desk/1.0', own));
  for (const number of ['2.0', '3.0']) await update([agent('Second.', version(number))]);
  expect(await read(SPEC)).toContain(`${own}\n    x-app-version: "1.10"`);
  expect(await read(REQUEST)).toContain('Second.');
});

test('an edited request stays, and is out of date once the application sends another', async () => {
  const { path, read, edit, update } = await writtenFolder();
  await edit(REQUEST, (text) => text.replace('First.', 'Our own.'));
  expect(await update([agent('First.')])).toMatchObject({ written: [], outOfDate: [], kept: [REQUEST, SPEC] });
  for (const _ of ['second', 'third']) expect(await update([agent('Second.')])).toMatchObject({ written: [], outOfDate: [REQUEST] });
  expect(await read(REQUEST)).toContain('Our own.');
  await rm(path(REQUEST));
  await update([agent('Second.')]);
  expect(await read(REQUEST)).toContain('Second.');
});

test.each([
  ['an expectation', SPEC, (text: string) => text + EXPECTATION],
  ['a comment', SPEC, (text: string) => `${text}# Ours.\n`],
  ['a name', SPEC, (text: string) => text.replace('replies', 'answers')],
  ['a mistake', SPEC, (text: string) => `${text}  expect: {\n`],
  ['a prompt', REQUEST, (text: string) => text.replace('First.', 'Ours.')],
])('a spec with %s of the team is named if its kind is gone, and never deleted', async (_edit, name, change) => {
  const { edit, files, update } = await writtenFolder();
  await edit(name, change);
  await update([agent('Second.', version('2.0')), claims('First.')]);
  const before = await files();
  expect(await update([claims('First.')])).toMatchObject({ deleted: [], orphaned: [SPEC] });
  expect(await files()).toEqual(before);
});

test("a formatter's work is no edit, and stays until the application changes", async () => {
  const { read, files, update, format } = await writtenFolder();
  await format();
  const formatted = await files();
  await update([agent('First.', version('1.10')), claims('First.')]);
  expect(await files()).toEqual(formatted);
  expect(await update([agent('Second.')])).toMatchObject({ deleted: [`${CLAIMS}.yaml`], kept: [] });
  expect(await read(REQUEST)).toContain('Second.');
});

test('an edited spec gets and loses the skip for a broken link, and follows its request into a curl command', async () => {
  const { files, update, addExpectation, specIn } = await writtenFolder();
  await addExpectation();
  const before = await specIn();
  await update([agent('First.', { ...version('1.10'), hasBrokenLink: true })]);
  expect(await specIn()).toEqual({ ...before, skip: expect.stringContaining('link that the provider must fetch') });
  await update([agent('First.', { ...version('1.10'), query: { region: 'eu' } })]);
  expect(await specIn()).toEqual({ ...before, chat: { file: `${TRIAGE}.curl` } });
  expect(Object.keys(await files())).toEqual([`${TRIAGE}.curl`, SPEC]);
});

test('an agent keeps its spec while others come and go, and however its prompt changes when it is alone', async () => {
  const { read, update } = await aFolder();
  await update([agent('Write a title.')]);
  const { written } = await update([agent('Translate.'), agent('Write a title. Be brief.')]);
  expect(await read(REQUEST)).toContain('Write a title. Be brief.');
  const translator = written.find(({ specFile }) => specFile.name !== SPEC)?.name;
  expect(await update([agent('Translate.')])).toMatchObject({ written: [{ name: translator }], deleted: [SPEC] });
  expect(await update([agent('Put it into English.')])).toMatchObject({ written: [{ name: translator }], deleted: [] });
});

test("a new agent does not get another's expectation", async () => {
  const { update, addExpectation } = await aFolder();
  await update([agent('Write a title.')]);
  await addExpectation();
  expect(await update([agent('Write a summary.'), agent('Translate.')])).toMatchObject({ written: [{}, {}], orphaned: [SPEC] });
});

describe.each(['as written', 'after a formatter'])('the files of version 0.2.0, %s,', (state) => {
  const OLD_NAME = 'rotation/claims replies to the user, with 1 tool (67a4867a)';
  const STREAM = agent('Write another title.', { isStream: true, query: { 'api-version': '2024-06' } });

  async function oldFolder(edit?: (folder: Awaited<ReturnType<typeof aFolder>>) => Promise<void>) {
    const old = await aFolder();
    await cp(new URL('../../../../../fixtures/written-specs-0.2.0', import.meta.url), old.folder, { recursive: true });
    await edit?.(old);
    if (state === 'after a formatter') await old.format();
    return old;
  }

  test('follow the application, and keep their names', async () => {
    const { read, update, specIn } = await oldFolder();
    const { written, ...others } = await update([claims('Second.', version('2.0')), PICTURE, agent('A text.'), STREAM]);
    expect([written.length, others]).toEqual([4, { deleted: [], kept: [], orphaned: [], outOfDate: [] }]);
    expect(await specIn(`${CLAIMS}.yaml`)).toMatchObject({ name: OLD_NAME, ...version('2.0') });
    expect(await read(`${CLAIMS}.json`)).toContain('Second.');
    expect(await read(REQUEST)).toContain('image_url');
    expect(await read('rotation-triage-f05eaec3.curl')).toContain('another title');
  });

  test('are deleted if their kind is gone', async () => {
    const { files, update } = await oldFolder();
    await update([]);
    expect(await files()).toEqual({});
  });

  test('get the new request but never new headers, if they have an edit', async () => {
    const { read, update, specIn } = await oldFolder(({ addExpectation }) => addExpectation(`${CLAIMS}.yaml`));
    for (const number of ['1.10', '2.0']) await update([claims(`Prompt ${number}`, version(number))]);
    expect(await specIn(`${CLAIMS}.yaml`)).toMatchObject({ name: OLD_NAME, expect: {}, ...version('1.10') });
    expect(await read(`${CLAIMS}.json`)).toContain('Prompt 2.0');
  });
});

test("a team's file is not replaced because it has the name of a new one", async () => {
  const { path, read, update } = await aFolder();
  await writeFile(path(REQUEST), '"mine"');
  expect(await update([agent('First.')])).toMatchObject({ written: [], kept: [REQUEST] });
  expect(await read(REQUEST)).toBe('"mine"');
});

test("a request that a team's spec names is updated, but never deleted", async () => {
  const { read, update } = await writtenFolder();
  const kept = [`${CLAIMS}.json`, `${CLAIMS}.yaml`];
  expect(await update([agent('Second.')], REQUEST, `${CLAIMS}.json`)).toMatchObject({ deleted: [], kept });
  expect([await read(REQUEST), await read(`${CLAIMS}.json`)]).toEqual(['Second.', 'First.'].map((text) => expect.stringContaining(text)));
});

test('a missing folder has no specs, and a file in its place is refused', async () => {
  const { path } = await writtenFolder();
  expect(await writtenSpecFilesIn(path('new'))).toEqual([]);
  await expect(writtenSpecFilesIn(path(REQUEST))).rejects.toThrow('Please give --write-specs a writable folder.');
});
