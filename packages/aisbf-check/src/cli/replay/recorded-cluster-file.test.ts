import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { recordedClusterFile } from './recorded-cluster-file.js';

const root = mkdtempSync(join(tmpdir(), 'aisbf-check-test-'));
const cwd = join(root, 'project');
afterAll(() => rmSync(root, { recursive: true }));
for (const folder of ['clusters', 'checks', 'ticket', 'vendor/checks']) mkdirSync(join(cwd, folder), { recursive: true });
for (const folder of ['.', '..', 'clusters', 'ticket', 'vendor'])
  writeFileSync(join(cwd, folder, 'shop.yaml'), 'name: shop\nnodes: ["http://127.0.0.1:1"]');
writeFileSync(join(cwd, 'notes.yaml'), 'private: words');

const choose = (file: string) => recordedClusterFile(file, 'ticket/run.ndjson', { cwd, env: {} });

test.each(['shop.yaml', 'clusters/shop.yaml'])('a record may name %s', async (file) => {
  expect(await choose(file)).toBe(file);
});

test.each(['../shop.yaml', 'ticket/shop.yaml', 'vendor/shop.yaml', 'notes.yaml'])('the user must confirm %s', async (file) => {
  await expect(choose(file)).rejects.toThrow(`Please add --cluster ${file}`);
});
