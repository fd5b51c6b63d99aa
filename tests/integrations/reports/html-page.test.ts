import { spawnSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { source } from 'axe-core';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { trackFindingEpisodes } from '../../../packages/nightly/src/history/episodes.js';
import { historySection } from '../../../packages/nightly/src/history/history-section.js';
import { aWorkspace } from '../../cli/command-line.js';

const records = join(import.meta.dirname, '../../../fixtures/records');
const record = join(records, '0.99.87-n3-on-another-database.ndjson');
const browser = ['chromium', 'google-chrome'].find((name) => spawnSync(name, ['--version']).error === undefined);

const auditSchema = z.object({
  isDark: z.boolean(),
  cut: z.array(z.string()),
  violations: z.array(z.object({ id: z.string(), where: z.array(z.string()) })),
});

/** This script runs axe-core in the browser and stores the result in the page title. */
const CHECK = `axe.run().then(({ violations }) => { document.title = JSON.stringify({
  isDark: matchMedia('(prefers-color-scheme: dark)').matches,
  cut: [...document.querySelectorAll('body, .scroll, pre.frame')].filter((one) => one.scrollWidth > one.clientWidth).map((one) => one.ariaLabel ?? (one.className || 'page')),
  violations: violations.map(({ id, nodes }) => ({ id, where: nodes.slice(0, 3).map(({ html }) => html.slice(0, 200)) })) }); })`;

/** Opens a page in a headless browser and returns what axe-core reports. */
async function violationsOn(page: string, folder: string, isDark: boolean): Promise<z.infer<typeof auditSchema>> {
  const file = join(folder, 'checked.html');
  await writeFile(join(folder, 'axe.js'), source);
  await writeFile(
    file,
    page.replace(
      '</body>',
      () => `${isDark ? '<style>body { max-width: 375px }</style>' : ''}<script src="axe.js"></script><script>${CHECK}</script></body>`,
    ),
  );
  const args = ['--headless', '--no-sandbox', '--disable-gpu', '--disable-background-networking', '--no-first-run'];
  const { stdout } = await execa(browser ?? '', [
    ...args,
    `--user-data-dir=${join(folder, 'browser')}`,
    `--blink-settings=preferredColorScheme=${isDark ? 0 : 1}`,
    // The dark variant also tests the width of a phone.
    `--window-size=${isDark ? 500 : 1200},900`,
    '--virtual-time-budget=60000',
    '--dump-dom',
    `file://${file}`,
  ]);
  const [, title = ''] = /<title>(.*?)<\/title>/s.exec(stdout) ?? [];
  return auditSchema.parse(JSON.parse(title.replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&amp;', '&')));
}

const night = (date: string, hasFinding: boolean) => ({
  at: `2026-12-${date}T03:00:00.000Z`,
  isWhole: true,
  findings: hasFinding
    ? [{ id: 'node-down', title: 'n3 does not respond', severity: 'error' as const, fingerprint: 'x', isWaived: false }]
    : [],
});

// Debian's package is large, and only this test needs it: .ci/run installs it.
test.skipIf(browser === undefined)(
  'the page has no axe-core violation and no clipped table, in light mode on a desktop and dark mode on a phone',
  async () => {
    await using workspace = await aWorkspace();
    await workspace.run('judge', record, '--report', 'html=page.html');
    const runs = [night('01', false), night('02', true), night('03', false)];
    expect(trackFindingEpisodes(runs)).toHaveLength(1);
    const flaky = { testCase: 'route-matrix/n1/-/-/-/-', runs: 9, failures: 4, changes: 5, lastPassed: null, lastFailed: null };
    const section = await historySection(runs, [flaky], 30);
    const page = (await readFile(join(workspace.folder, 'page.html'), 'utf8')).replace(
      '<h2>Checks</h2>',
      () => `${section}<h2>Checks</h2>`,
    );
    for (const isDark of [false, true])
      expect(await violationsOn(page, workspace.folder, isDark)).toEqual({ isDark, cut: [], violations: [] });
  },
);

async function pageOf(workspace: Awaited<ReturnType<typeof aWorkspace>>, name: string): Promise<string> {
  await workspace.run('judge', join(records, name), '--report', 'html=page.html');
  return await readFile(join(workspace.folder, 'page.html'), 'utf8');
}

// On a phone, the table of specs and the lines of a spec may scroll within the page.
test.skipIf(browser === undefined)('a page with specs has no axe-core violation, and does not scroll sideways', async () => {
  await using workspace = await aWorkspace();
  const page = await pageOf(workspace, 'late-member.ndjson.gz');
  expect(page).toContain('<table class="grid specs">');
  for (const isDark of [false, true]) {
    const { cut, violations } = await violationsOn(page, workspace.folder, isDark);
    expect(violations).toEqual([]);
    expect(cut).not.toContain('page');
  }
});

test.skipIf(browser === undefined)('the rules for print show all of a table and of a spec that scroll on a screen', async () => {
  await using workspace = await aWorkspace();
  const narrow = (await pageOf(workspace, 'late-member.ndjson.gz')).replace('</style>', 'body { max-width: 500px }</style>');
  const cutOn = async (page: string) => (await violationsOn(page, workspace.folder, false)).cut;
  expect(await cutOn(narrow)).toEqual(expect.arrayContaining(['Results by spec and node', 'frame']));
  expect(await cutOn(narrow.replaceAll('@media print', '@media all'))).toEqual([]);
});

test('the heading that counts failed tests says that it leaves out the specs', async () => {
  await using workspace = await aWorkspace();
  const page = await pageOf(workspace, 'one-node-with-old-files.ndjson.gz');
  expect(page).toContain('<h2>Specs: 1 failed');
  expect(page).toContain('<h2>Checks: 2 tests failed or inconclusive</h2>');
});

test('failing checks come first, and the timeline has a legend', async () => {
  await using workspace = await aWorkspace();
  await workspace.run('judge', record, '--report', 'html=page.html');
  const page = await readFile(join(workspace.folder, 'page.html'), 'utf8');
  const [, grid = ''] = /<table class="grid">.*?<tbody>(.*?)<\/tbody>/s.exec(page) ?? [];
  const rowsFail = grid.split('</tr>').map((row) => row.includes('class="fail"'));
  expect(rowsFail[0]).toBe(true);
  expect(rowsFail.lastIndexOf(true)).toBe(rowsFail.indexOf(false) - 1);
  expect(page).toContain('<span class="swatch fail"></span>✗ a test failed on this request');
});
