import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadClusterWithoutSecrets } from 'aisbf-check/runs';
import { expect, onTestFinished, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { writtenSpec } from './written-spec.js';

const EXAMPLE = join(import.meta.dirname, '../../../../examples/cluster/aisbf-check.yaml');
const UNWRITTEN_KEYS = ['at', 'file', 'tags', 'warnings', 'survives'];

const meaningOf = (specs: unknown): unknown =>
  JSON.parse(JSON.stringify(specs, (key, value: unknown) => (UNWRITTEN_KEYS.includes(key) ? undefined : value)));

async function load(specs: readonly unknown[]) {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, 'aisbf-check.yaml');
  await writeFile(file, stringify({ ...parse(await readFile(EXAMPLE, 'utf8')), specs }));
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
