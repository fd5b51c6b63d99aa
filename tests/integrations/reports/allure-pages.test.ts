import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { aWorkspace, type Workspace } from '../../cli/command-line.js';
import { resultsIn } from './allure-results.js';

const root = join(import.meta.dirname, '../../..');
const record = (name: string) => join(root, 'fixtures/records', name);

const point = z.object({ testResults: z.record(z.string(), z.object({ name: z.string(), status: z.string() })) });

const makePages = (folder: string) =>
  execa(process.execPath, [join(root, 'scripts/allure-pages.mjs'), folder], { cwd: folder, reject: false, all: true });

const historyOf = (workspace: Workspace, name: string) =>
  readFileSync(join(workspace.folder, 'allure-history', `${name}.jsonl`), 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => point.parse(JSON.parse(line)).testResults);

test('builds one page per results folder, and adds each run to its history once', async () => {
  await using workspace = await aWorkspace();
  await workspace.run('judge', record('0.99.87-n3-on-another-database.ndjson'), '--allure', 'allure-results/shop');
  expect(await makePages(workspace.folder)).toMatchObject({ exitCode: 0, stderr: '' });
  await workspace.run('judge', record('0.99.92-as-released.ndjson'), '--allure', 'allure-results/other');
  const again = await makePages(workspace.folder);
  expect(again).toMatchObject({ exitCode: 0, stderr: '' });
  expect(again.stdout).toMatch(/^allure-report\/shop\/index\.html: 100 passed, 13 failed, 1 skipped$/m);
  expect(historyOf(workspace, 'shop')).toHaveLength(1);

  await workspace.run('judge', record('0.99.87-healthy.ndjson'), '--allure', 'allure-results/shop');
  await makePages(workspace.folder);
  const [faulty, healthy] = historyOf(workspace, 'shop').map((results) => new Map(Object.entries(results)));
  // A test case has the same id in both runs, and both runs contain every test case.
  const [id] = [...(faulty ?? [])].find(([, { name }]) => name === 'every node uses the shared database > on n3') ?? [''];
  expect([faulty?.get(id)?.status, healthy?.get(id)?.status]).toEqual(['failed', 'passed']);
  expect(healthy?.size).toBe(resultsIn(join(workspace.folder, 'allure-results', 'shop')).size);
  expect(historyOf(workspace, 'other')).toHaveLength(1);

  const page = readFileSync(join(workspace.folder, 'allure-report', 'shop', 'index.html'), 'utf8');
  expect(page).not.toContain('googletagmanager');
  expect(page).not.toMatch(/(src|href)="https?:/);
  expect(readFileSync(join(workspace.folder, 'allure-report', 'index.html'), 'utf8')).toContain('<a href="shop/index.html">shop</a>');
});

test('prints the command to run when there are no results', async () => {
  await using workspace = await aWorkspace();
  const result = await makePages(workspace.folder);
  expect(result.exitCode).not.toBe(0);
  expect(result.all).toContain('Please run npx --no-install aisbf-check gate --allure');
});
