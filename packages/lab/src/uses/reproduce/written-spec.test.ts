import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { loadClusterWithoutSecrets } from 'aisbf-check/runs';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { yamlText } from '../../generated-files/yaml-text.js';
import { seededRandom } from '../../topology/seeded-random.js';
import { sourceOf } from './write-reproduction.js';
import { writtenSpec } from './written-spec.js';

const EXAMPLE = join(import.meta.dirname, '../../../../../examples/cluster/aisbf-check.yaml');
const UNWRITTEN_KEYS = ['at', 'file', 'tags', 'warnings', 'survives', 'sendsFile'];

const meaningOf = (specs: unknown): unknown =>
  JSON.parse(JSON.stringify(specs, (key, value: unknown) => (UNWRITTEN_KEYS.includes(key) ? undefined : value)));

async function load(specs: readonly unknown[]) {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, 'aisbf-check.yaml');
  await writeFile(file, yamlText({ ...parse(await readFile(EXAMPLE, 'utf8')), specs }));
  return (await loadClusterWithoutSecrets(file)).cluster.specs ?? [];
}

test('every spec of the example means the same after it is written and loaded again', async () => {
  const { specs = [] } = (await loadClusterWithoutSecrets(EXAMPLE)).cluster;
  expect(specs.length).toBeGreaterThan(9);
  expect(meaningOf(await load(specs.map((spec) => writtenSpec(spec))))).toEqual(meaningOf(specs));
});

test('keeps toolCall: false, answeredBy, literal braces and captures by pattern', async () => {
  const chat = {
    chat: { model: 'rotation/quick', prompt: 'Fill in {{lbraces}}order}}.' },
    expect: { toolCall: false, answeredBy: ['alpha'] },
    capture: { order: { matches: '[0-9]+' }, kind: { header: 'content-type', matches: '/(.*)', secret: true } },
  };
  const specs = await load([{ name: 'order', as: 'nobody', steps: [chat, { request: 'GET /health?{{order}}={{kind}}' }] }]);
  expect(specs).toHaveLength(1);
  expect(meaningOf(await load(specs.map((spec) => writtenSpec(spec))))).toEqual(meaningOf(specs));
});

test('keeps a conversation, with what its turns take over and what they change', async () => {
  const tools = [{ type: 'function', function: { name: 'get_order' } }];
  const steps = [
    { chat: { model: 'rotation/quick', prompt: 'Where?', tools, tool_choice: 'required', stream: true }, headers: { 'x-app': 'shop' } },
    { request: 'GET /health', capture: { state: 'status' } },
    { chat: { toolResults: { get_order: { state: '{{state}}' } }, tool_choice: 'required' } },
    { chat: { toolResults: { get_order: 'ok' }, reply: 'When?', model: 'rotation/other', stream: false } },
    { chat: { reply: 'Thanks.' }, expect: { toolCall: false } },
  ];
  const specs = await load([{ name: 'order', as: 'nobody', steps }]);
  const written = specs.map((spec) => writtenSpec(spec));
  expect(JSON.stringify(written)).not.toMatch(/_reply|resultOf/);
  expect(meaningOf(await load(written))).toEqual(meaningOf(specs));
});

const PIECES = [
  ...'\uFFFD\uFEFF\u0000\u001b\u0085\u00a0\u2028\n\r\t “”‘’–—\'"`\\#&*!|>%@$:,-[]é明😀',
  ...[
    '\ud83d',
    '{{lbraces}}',
    '}}',
    `$\{HOME}`,
    `$$\{HOME}`,
    '---',
    '<<',
    ': ',
    'null',
    'no',
    '007',
    '1e3',
    '2026-01-01',
    'word '.repeat(30),
  ],
];

test.each([1, 2, 3])('any text is read back from the cluster file and the test that are written (seed %i)', async (seed) => {
  const random = seededRandom(seed);
  const piece = () => PIECES[Math.floor(random() * PIECES.length)];
  const texts = Array.from({ length: 100 }, () => Array.from({ length: 1 + random() * 4 }, piece).join('')).filter((text) => text.trim());
  const specs = await load(
    texts.map((text, index) => ({
      name: `spec ${index}`,
      as: 'nobody',
      chat: { model: 'rotation/quick', messages: [{ role: 'user', content: text }] },
      expect: { content: { contains: text } },
    })),
  );
  expect(specs).toHaveLength(texts.length);
  const written = specs.map((spec) => writtenSpec(spec));
  expect(parse(yamlText(written))).toEqual(written);
  expect(meaningOf(await load(runInNewContext(sourceOf(written))))).toEqual(meaningOf(specs));
});
