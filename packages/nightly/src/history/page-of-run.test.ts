import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { htmlReportPathFor } from './page-of-run.js';

const MAIN = 'reports/report.html';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'aisbf-check-pages-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const pageOf = (name: string, addresses: readonly string[], scope = '') =>
  htmlReportPathFor({ name, addresses, scope }, join(folder, 'reports/history.sqlite'), folder);

test.each(['', '--spec a'])('the first cluster keeps the main page, with the filter "%s"', async (scope) => {
  expect(await pageOf('shop', ['a:80'], scope)).toBe(MAIN);
  expect(await pageOf('staging', ['b:80'], scope)).toMatch(/^reports\/staging/);
  expect(await pageOf('shop', ['a:80'], scope)).toBe(MAIN);
});

test('clusters whose names give the same file name keep separate pages', async () => {
  const clusters = ['shop', 'shop', 'shop', 'report', '東京', '大阪'];
  async function night(): Promise<readonly string[]> {
    const pages = [];
    for (const [index, name] of clusters.entries()) pages.push(await pageOf(name, [`host-${index}:80`]));
    return pages;
  }
  const pages = await night();
  expect(new Set(pages).size).toBe(clusters.length);
  expect(await night()).toEqual(pages);
});

test('a cluster keeps its page while its nodes move one by one', async () => {
  for (const addresses of [['a:80'], ['a:80', 'b:80'], ['b:80'], [], ['b:80']]) expect(await pageOf('shop', addresses)).toBe(MAIN);
});

test('a real cluster takes the main page from a lab, and keeps it', async () => {
  expect(await pageOf('lab', ['127.0.0.1:4000'])).toBe(MAIN);
  expect(await pageOf('shop', ['a:80'])).toBe(MAIN);
  expect(await pageOf('lab', ['127.0.0.1:4000'])).toBe('reports/lab.html');
});
