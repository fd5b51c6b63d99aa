import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';

const root = join(import.meta.dirname, '../..');
const BIN = join(root, 'packages/aisbf-check/bin/aisbf-check.js');
const MB = 1_000_000;
const NODES = 'nodes: ["http://127.0.0.1:1"]\n';
const RECORD = await readFile(join(root, 'fixtures/records/0.99.87-healthy.ndjson'), 'utf8');

type Files = Readonly<Record<string, string | Buffer>>;

/** Runs a command in a folder with these files, with a heap of 256 MB. */
async function runWithSmallHeap(command: string, files: Files) {
  const cwd = await mkdtemp(join(tmpdir(), 'aisbf-check-limits-'));
  onTestFinished(() => rm(cwd, { recursive: true, force: true }));
  for (const [name, content] of Object.entries(files)) await writeFile(join(cwd, name), content);
  const words = ['--max-old-space-size=256', BIN, ...command.split(' ')];
  const { exitCode, stderr } = await execa(process.execPath, words, { cwd, reject: false });
  return { exitCode, stderr };
}

/** A gzip file may consist of many parts, so only one has to be compressed. */
function gzipRepeated(text: string, count: number): Buffer {
  const part = gzipSync(text);
  return Buffer.concat(Array.from({ length: count }, () => part));
}

test.each<readonly [string, string, () => Files, string]>([
  ['a cluster file', 'diagnose --plan', () => ({ 'aisbf-check.yaml': `nodes:\n${'- http://n1\n'.repeat(2 * MB)}` }), '4 MB'],
  ['a cluster file without an end', 'diagnose --plan --cluster /dev/zero', () => ({}), '4 MB'],
  ['a fleet file', 'fleet fleet.yaml', () => ({ 'fleet.yaml': `clusters:\n${'- shop.yaml\n'.repeat(2 * MB)}` }), '4 MB'],
  [
    'a token file',
    'diagnose --plan',
    () => ({ 'aisbf-check.yaml': `${NODES}identities: [{ username: ops, token: { file: token } }]`, token: 'x'.repeat(2 * MB) }),
    '1 MB',
  ],
])('%s that is too large is refused', async (_what, command, files, limit) => {
  expect(await runWithSmallHeap(command, files())).toEqual({
    exitCode: 78,
    stderr: expect.stringContaining(`it is larger than the limit of ${limit}`),
  });
});

const observations = RECORD.split('\n').filter((line) => line.startsWith('{"type":"observed"'));
const MEMORY = 'too large for the memory limit of 256 MB';

test.each<readonly [string, () => string | Buffer, string]>([
  ['1.5 GB in gzip', () => gzipRepeated(' '.repeat(10 * MB), 150), 'larger than the limit of 1000 MB'],
  ['60 million empty lines', () => gzipRepeated('\n'.repeat(MB), 60), 'more lines than the limit of 50 million'],
  ['one line of 300 MB', () => gzipRepeated('x'.repeat(10 * MB), 30), MEMORY],
  ['a short line of very many objects', () => `[${'{},'.repeat(5 * MB)}{}]`, MEMORY],
  ['an indented value that never ends', () => gzipRepeated(`[\n${'  "item",\n'.repeat(MB)}`, 30), MEMORY],
  ['more observations than can be judged', () => RECORD + `${observations.join('\n')}\n`.repeat(40_000 / observations.length), MEMORY],
])('a record with %s is refused', async (_what, content, message) => {
  expect(await runWithSmallHeap('judge run.ndjson', { 'run.ndjson': content() })).toEqual({
    exitCode: 64,
    stderr: expect.stringMatching(new RegExp(`^Failed to read the run record \\S+: .*${message}.*Please`)),
  });
});

test('a usual record is judged with that heap', async () => {
  expect(await runWithSmallHeap('judge run.ndjson', { 'run.ndjson': gzipSync(RECORD) })).toEqual({ exitCode: 0, stderr: '' });
});
