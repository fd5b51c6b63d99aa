import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadClusterWithoutSecrets } from 'aisbf-check/runs';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { writeClusterFile } from '../../../generated-files/write-cluster-file.js';
import { yamlText } from '../../../generated-files/yaml-text.js';
import type { Spec } from '../../../team-files/cluster-file/spec-calls.js';
import { writtenSpec } from '../written-spec.js';
import { readSpecs } from './read-specs.js';
import { SPEC_FILE, specFiles } from './spec-file.js';

const EXAMPLE = join(import.meta.dirname, '../../../../../../examples/cluster/aisbf-check.yaml');
const UNWRITTEN_KEYS = ['at', 'file', 'tags', 'warnings', 'survives', 'sendsFile', 'isModelLogged'];
const cluster: object = parse(await readFile(EXAMPLE, 'utf8'));

const meaningOf = (specs: unknown): unknown =>
  JSON.parse(JSON.stringify(specs, (key, value: unknown) => (UNWRITTEN_KEYS.includes(key) ? undefined : value)));

async function folderWith(files: Iterable<readonly [string, string]>): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const [name, text] of files) await writeFile(join(folder, name), text);
  return folder;
}

const specsOf = async (clusterFile: string) => (await loadClusterWithoutSecrets(clusterFile)).cluster.specs ?? [];

async function loadAsTeam(folder: string, specs: readonly unknown[]): Promise<readonly Spec[]> {
  await writeFile(join(folder, 'team.yaml'), yamlText({ ...cluster, specs }));
  return specsOf(join(folder, 'team.yaml'));
}

async function loadAsLab(folder: string): Promise<readonly Spec[]> {
  const document = { ...cluster, recordedSpecs: true, specs: readSpecs(folder, SPEC_FILE) };
  await mkdir(join(folder, 'lab'));
  await writeClusterFile(join(folder, 'lab/lab.yaml'), document);
  return specsOf(join(folder, 'lab/lab.yaml'));
}

/** Writes the specs, and expects the same meaning both in the team's cluster file and in that of the test's lab. */
async function writtenFiles(specs: readonly Spec[]): Promise<ReadonlyMap<string, string>> {
  const files = specFiles(specs.map((spec) => writtenSpec(spec)));
  const folder = await folderWith(files);
  expect(meaningOf(await loadAsTeam(folder, [SPEC_FILE]))).toEqual(meaningOf(specs));
  expect(meaningOf(await loadAsLab(folder))).toEqual(meaningOf(specs));
  return files;
}

test('every spec of the example means the same in the written file', async () => {
  const specs = await specsOf(EXAMPLE);
  expect(specs.length).toBeGreaterThan(9);
  await writtenFiles(specs);
});

const messages = [{ role: 'user', content: "Where's order {{4711}} of {{name}}?\n“Soon”" }];
const body = (more = {}) => JSON.stringify({ model: 'rotation/quick', messages, temperature: 0.2, ...more });
const curl = (path: string, data: string) =>
  `curl https://shop.invalid${path} -H 'X-Team: shop' -H 'Content-Type: application/json' -d '${data.replaceAll("'", "'\\''")}'`;

test.each([
  ['a logged body', 'ticket.json', body()],
  ['a curl command', 'ticket.curl', curl('/api/v1/chat/completions', body())],
])('keeps the headers beside %s', async (_case, file, text) => {
  const headers = { 'user-agent': 'Desk/1.0', 'x-session-id': 'first', 'x-request-id': '{{unique}}' };
  const specs = await loadAsTeam(await folderWith([[file, text]]), [{ name: 'ticket', as: 'nobody', chat: { file }, headers }]);
  expect(parse((await writtenFiles(specs)).get(SPEC_FILE) ?? '')).toMatchObject([{ headers }]);
});

test.each([
  ['a plain chat', 'ticket.json', body(), [], true],
  ['a curl command', 'ticket.curl', curl('/api/v1/chat/completions', body()), ['request-1.curl'], true],
  ['a route in the path', 'ticket.curl', curl('/api/rotations/chat/completions', body({ model: 'quick' })), ['request-1.curl'], true],
  ['a field that a spec file would reject', 'ticket.json', body({ cache: false }), ['request-1.json'], true],
  ['a chat without a token limit', 'ticket.json', body({ max_tokens: -1 }), ['request-1.json'], true],
  ['a token limit as a text', 'ticket.json', body({ max_tokens: '512' }), ['request-1.json'], true],
  ['a long prompt', 'ticket.json', body({ messages: [{ role: 'user', content: 'order '.repeat(9000) }] }), ['request-1.json'], false],
])('%s', async (_case, file, text, requestFiles, showsPrompt) => {
  const ticket = { name: 'ticket', as: 'nobody', chat: { file }, expect: { content: { contains: '30 days' } } };
  const files = await writtenFiles(await loadAsTeam(await folderWith([[file, text]]), [ticket]));
  expect([...files.keys()]).toEqual([SPEC_FILE, ...requestFiles]);
  const [written] = parse(files.get(SPEC_FILE) ?? '');
  expect(written).toMatchObject({ name: 'ticket', chat: { temperature: 0.2 }, expect: ticket.expect });
  expect(JSON.stringify(written).includes('order')).toBe(showsPrompt);
});

test.each([
  ['is missing', [], /ENOENT/],
  ['is no list', [[SPEC_FILE, 'name: ticket']], /list/],
  ['is no YAML', [[SPEC_FILE, '- { name: ticket']], /regression.yaml:1:/],
  ['names a missing request', [[SPEC_FILE, '- { name: ticket, chat: { file: gone.curl } }']], /gone\.curl/],
] as const)('says why if the file %s', async (_case, files, why) => {
  const folder = await folderWith(files);
  expect(() => readSpecs(folder, SPEC_FILE)).toThrow(new RegExp(`^Failed to read .*regression.yaml: (?=.* Please).*${why.source}`, 's'));
});
