import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { beforeAll, expect, test } from 'vitest';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import type { Cluster } from '../../../packages/aisbf-check/src/cluster-file/cluster.js';
import type { ResultStatus } from '../../../packages/aisbf-check/src/model/test-result.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { expectNoPassAnywhere } from '../../runner/bad-targets/demand.js';
import { clusterOf } from '../../runner/bad-targets/run-against.js';
import { renderTable } from '../../runner/bad-targets/table.js';
import { badTargets } from '../../runner/bad-targets/targets.js';

const PAGE = fileURLToPath(new URL('../../runner/bad-targets/bad-targets.md', import.meta.url));
const results = new Map<string, Map<string, ResultStatus[]>>();
let cluster: Cluster;

beforeAll(async () => {
  const lab = await startLab({ nodes: 2, engine: 'native' });
  cluster = await clusterOf(lab);
  return () => lab.stop();
});

test.each(badTargets)('no check passes on $name', async (target) => {
  for (const { check, status } of await expectNoPassAnywhere(cluster, target)) {
    const row = results.get(check) ?? new Map<string, ResultStatus[]>();
    results.set(check, row.set(target.name, [...(row.get(target.name) ?? []), status]));
  }
});

test('the results by check and target match bad-targets.md', async () => {
  // The page pins the results of the checks that it lists, so that a new check need not touch it.
  const stored = await readFile(PAGE, 'utf8');
  const listed = allChecks.map(({ id }) => id).filter((id) => stored.includes(`| \`${id}\` |`));
  const page = renderTable(listed, results);
  process.stderr.write(page.slice(page.indexOf('| |')));
  expect(page).not.toContain('PASS');
  await expect(page).toMatchFileSnapshot(PAGE);
});
