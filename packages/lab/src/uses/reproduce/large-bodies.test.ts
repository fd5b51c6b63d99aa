import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { intersection, range } from 'es-toolkit';
import { expect, onTestFinished, test } from 'vitest';
import { aFinding } from '../../../../aisbf-check/testing/report/a-view.js';
import { labSpec } from '../../topology/lab-spec.js';
import type { ApplicationRequest } from './application/application-requests.js';
import { cacheBypass } from './application/plain-client.js';
import { labFrom } from './lab-file.js';
import { specFiles } from './on-files/spec-file.js';
import { writeReproduction } from './write-reproduction.js';

const NEEDLE = 'invoice 4711';
const LONG = `${NEEDLE} ${'x'.repeat(30_000)}\n`;
const user = (content: unknown) => ({ role: 'user', content });

/** Writes the folder for a chat that ends with a question, or else with `prompt`. */
async function written(earlier: readonly object[], prompt = 'Is it paid?') {
  const folder = await mkdtemp(join(tmpdir(), 'large-bodies-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const specs = [{ name: 'ticket', chat: { model: 'alpha/chat-model', messages: [...earlier, user(prompt)] } }];
  const script = [{ when: { contains: prompt.trim() }, text: 'Yes.' }];
  const request: ApplicationRequest = {
    spec: 'ticket',
    identity: 'ops',
    method: 'POST',
    path: '/api/v1/chat/completions',
    headers: {},
    json: { model: 'alpha/chat-model', messages: [...earlier, user(prompt + cacheBypass())] },
    expected: { expect: [] },
    timeoutMs: 1000,
  };
  await writeReproduction(folder, {
    nodeKind: 'fake',
    shape: { spec: { ...labSpec({ nodes: 1 }), specs }, script, undeclared: [], upstreamHeader: true, madeUp: [] },
    trial: { faults: [], replays: false, outcome: 'reproduced', likeness: { same: 1, of: 1, more: 0, share: 1 } },
    findings: [aFinding()],
    application: [{ request, results: [{ status: 413, failure: 'wrong-status' }] }],
  });
  const names = await readdir(folder);
  const texts = await Promise.all(names.map((name) => readFile(join(folder, name), 'utf8')));
  return { folder, specs, script, filesWith: (text: string) => names.filter((_, index) => texts[index]?.includes(text)) };
}

test.each([
  ['an image', [user([{ type: 'image_url', image_url: { url: LONG } }])], undefined],
  ['a long prompt', [], LONG],
  ['many short messages', range(1000).map(() => user(NEEDLE)), undefined],
])('a body with %s is stored once, and the lab gets all of it', async (_name, earlier, prompt) => {
  const { folder, specs, script, filesWith } = await written(earlier, prompt);
  expect(filesWith(NEEDLE)).toEqual(['body-1.json']);
  expect(filesWith('body-1.json')).toEqual(['lab.json', 'repro.test.ts']);
  expect(await labFrom(folder)).toMatchObject({ shape: { spec: { specs } }, script });
});

test('a small body stays in the test and in lab.json, as in the folders of earlier versions', async () => {
  const { folder, specs, filesWith } = await written([user(NEEDLE)]);
  expect(filesWith(NEEDLE)).toEqual(['lab.json', 'repro.test.ts']);
  expect(await labFrom(folder)).toMatchObject({ shape: { spec: { specs } } });
});

test('the files that --config writes into the same folder replace none of these', async () => {
  const { folder, specs } = await written([], LONG);
  const ofConfig = [...specFiles(specs).keys()];
  expect(ofConfig).toContain('request-1.json');
  expect(intersection(await readdir(folder), ofConfig)).toEqual([]);
});

test('a body file that is missing or lacks the value is named', async () => {
  const { folder } = await written([], LONG);
  await writeFile(join(folder, 'body-1.json'), '{}');
  await expect(labFrom(folder)).rejects.toThrow(/^Failed to read .*lab\.json: .*body-1\.json has no messages/);
  await rm(join(folder, 'body-1.json'));
  await expect(labFrom(folder)).rejects.toThrow(/^Failed to read .*lab\.json: .*ENOENT.*body-1\.json/);
});
