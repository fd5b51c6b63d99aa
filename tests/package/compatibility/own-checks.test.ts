import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { loadBuiltInAndOwnChecks } from '../../../packages/aisbf-check/src/checks/own/load-own-checks.js';
import type { RunView } from '../../../packages/aisbf-check/src/judge/run-view.js';
import { readRecord } from '../../../packages/aisbf-check/src/record/reader.js';
import { assess } from '../../../packages/aisbf-check/src/run/assess.js';
import { runChecks } from '../../../packages/aisbf-check/src/run/run-checks.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';

/** Holds custom checks as users may have written them for 2a6bb79, and their results on a healthy lab at that commit. */
const RELEASED_FOLDER = join(import.meta.dirname, '../../../fixtures/released/2a6bb79/own-checks');
const CUSTOM_CHECK_IDS = [
  'chats-complete',
  'changes-its-mind',
  'listings',
  'looks-on',
  'no-server-banner',
  'not-the-second',
  'own-bracket',
  'own-stores',
  'three-rounds',
];

const resultsIn = (view: RunView): Readonly<Record<string, string>> =>
  Object.fromEntries(
    view.cells
      .filter(({ cell }) => CUSTOM_CHECK_IDS.includes(cell.check) || cell.check.startsWith('throws-'))
      .map(({ id, verdict }) => [id, `${verdict.status} ${verdict.code}`]),
  );

test('custom checks written for 2a6bb79 give the same results, live and from their record', async () => {
  const expected: unknown = JSON.parse(await readFile(join(RELEASED_FOLDER, 'results.json'), 'utf8'));
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-then-'));
  await using lab = await startLab({ nodes: 3, engine: 'native' });
  try {
    await cp(join(RELEASED_FOLDER, 'checks'), join(folder, 'checks'), { recursive: true });
    const cluster = join(folder, 'aisbf-check.yaml');
    await writeFile(cluster, lab.clusterFile);
    const record = join(folder, 'run.ndjson');
    const { view, document } = await runChecks({ cluster, env: lab.env, record });
    expect(resultsIn(view)).toEqual(expected);
    expect(document.findings).toMatchObject([{ culprits: [{ factor: 'node', level: 'aisbf-2' }], checks: ['not-the-second'] }]);
    const again = assess(await readRecord(record), await loadBuiltInAndOwnChecks(cluster), { now: new Date() });
    expect(resultsIn(again.view)).toEqual(expected);
  } finally {
    await rm(folder, { recursive: true });
  }
});
