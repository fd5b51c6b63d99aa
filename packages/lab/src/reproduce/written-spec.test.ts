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

test('every spec of the example means the same after it is written and loaded again', async () => {
  const { specs = [] } = (await loadClusterWithoutSecrets(EXAMPLE)).cluster;
  expect(specs.length).toBeGreaterThan(9);
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, 'aisbf-check.yaml');
  await writeFile(file, stringify({ ...parse(await readFile(EXAMPLE, 'utf8')), specs: specs.map((spec) => writtenSpec(spec)) }));
  expect(meaningOf((await loadClusterWithoutSecrets(file)).cluster.specs)).toEqual(meaningOf(specs));
});
