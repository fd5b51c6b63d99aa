import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { aWorkspace, type Workspace } from '../../cli/command-line.js';
import { copyRecords } from './many-records.js';

let workspace: Workspace;
beforeAll(async () => {
  workspace = await aWorkspace();
});
afterAll(() => workspace[Symbol.asyncDispose]());

it('reports a release bug in 12 of 50 clusters once, with their names', async () => {
  const numbers = Array.from({ length: 50 }, (_, at) => at + 1);
  const folder = join(workspace.folder, 'records');
  await mkdir(folder);
  await copyRecords(
    folder,
    numbers.map((at) => ({
      name: `shop-${at}`,
      from: at <= 12 ? '0.99.92-as-released' : at % 10 === 0 ? '0.99.87-n3-on-another-database' : '0.99.87-healthy',
    })),
  );
  const { exitCode, stdout } = await workspace.run('fleet', '--from', 'records', '--max-age', '36500d');
  expect(exitCode).toBe(1);
  expect(stdout.split('\n').filter((line) => / (?:FAIL|PASS) /.test(line))).toHaveLength(50);
  expect(stdout).toMatch(/ shop-1 +FAIL .* \d{4}-\d\d-\d\d /);
  const [first, second] = stdout.split(/^#\d {2}/m).slice(1);
  const twelve = numbers.slice(0, 12).map((at) => `shop-${at}`);
  expect(first?.replaceAll(/\s+/g, ' ')).toMatch(/^CRITICAL No node uses the shared database /);
  expect(first?.replaceAll(/\s+/g, ' ')).toContain(
    `clusters 12 of 50: ${twelve.join(', ')} correlates with release 0.99.92: 12 of 12 clusters; 0 of 38 others`,
  );
  expect(second).toMatch(/^ERROR {2}n3 does not use the shared database\n +clusters +4 of 50: shop-20, shop-30, shop-40, shop-50\n/);
  expect(stdout).toMatch(/\nFAIL {2}50 clusters: 16 fail, 34 passed; 2 causes$/);
});

it('gives no result for a cluster whose record is too old, unless it failed in that record', async () => {
  const folder = join(workspace.folder, 'old');
  await mkdir(folder);
  await copyRecords(folder, [{ name: 'green', from: '0.99.87-healthy' }]);
  const green = await workspace.run('fleet', '--from', 'old', '--max-age', '1d');
  expect(green).toMatchObject({ exitCode: 2, stdout: expect.stringMatching(/green +INCONCLUSIVE .* older than 1 day \(--max-age\)/) });
  await copyRecords(folder, [{ name: 'red', from: '0.99.87-n3-on-another-database' }]);
  const { exitCode, stdout } = await workspace.run('fleet', '--from', 'old');
  expect(stdout).toMatch(/red +FAIL .* #1 its latest record is older than 8 days.*n3 does not use the shared database/s);
  expect(exitCode).toBe(1);
});
