import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { loadOwnChecks } from './load-own-checks.js';

const CHECK = `import { defineCheck } from 'aisbf-check/checks';
export const mine = defineCheck({
  id: 'mine', title: 'Köln', layer: 'node', severity: 'error', version: 1,
  notApplicable() {}, needs() {}, cells() {}, worstCase() {}, *judge() {},
});`;

async function load(files: Readonly<Record<string, string | Buffer>>) {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-own-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await mkdir(join(folder, 'checks'));
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, 'checks', name), text);
  return loadOwnChecks(join(folder, 'aisbf-check.yaml'));
}

test('ignores hidden files and helpers next to a check', async () => {
  const helpers =
    "export const twice = (n) => 2 * n; export const defaults = { needs() {}, cells() {} }; export const node = { id: 'n1' };";
  const files = { 'a.ts': CHECK, '.#a.ts': '{', '._a.ts': '\0', 'helpers.ts': helpers, 'types.ts': 'export type Id = string;' };
  expect(await load(files)).toMatchObject([{ id: 'mine' }]);
});

test.each([
  ['"judge" is missing', 'a.ts', CHECK.replace('*judge() {},', '')],
  ['"id" is missing', 'a.ts', CHECK.replace("id: 'mine',", '')],
  ['exports no check', 'a.ts', `${CHECK.replace('export ', '')}\nexport const other = 1;`],
  ['line 1 is not UTF-8', 'a.ts', Buffer.from(`\ufeff${CHECK}`, 'utf16le')],
  ['yield each probe in *judge', 'a.ts', CHECK.replace('*judge() {},', 'asks: () => [], judge() {},')],
  ['line 3 is not UTF-8', 'a.ts', Buffer.from(CHECK, 'latin1')],
  ['Markdown fence', 'a.ts', `\`\`\`ts\n${CHECK}\n\`\`\``],
  ['ends with .TS', 'a.TS', CHECK],
])('reports a broken check file instead of skipping it: %s', async (message, name, text) => {
  await expect(load({ [name]: text })).rejects.toThrow(message);
});
