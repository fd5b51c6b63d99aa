import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { allChecks } from 'aisbf-check/runs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { dueAlerts } from '../alerts/due-alerts.js';
import { addRecords } from './add-records.js';
import { backfillFacts } from './backfill-facts.js';
import { historyOf } from './history.js';
import { HistoryStore } from './store.js';

const RELEASED = join(import.meta.dirname, '../../../../fixtures/released');

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'aisbf-check-history-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

test.each([
  '87fd6f3',
  '6247466b',
  '275df384',
  '10939ff9',
  '96f4c70c',
  'c1c22d8e',
  '01f04a9c',
  '64514955',
  'df569f8e',
  '15449fc5',
  '69f36934',
  'cce5e7f0',
])('a history written by %s opens with all its findings', (commit) => {
  const file = join(folder, 'history.sqlite');
  copyFileSync(join(RELEASED, commit, 'history/history.sqlite'), file);
  const { version: _, ...then } = JSON.parse(readFileSync(join(RELEASED, commit, 'history/history.json'), 'utf8'));
  using store = new HistoryStore(file);
  expect(historyOf(store, then.cluster, '2026-01-01')).toMatchObject(then);
  const owner = { name: then.cluster, series: then.cluster, scope: '' };
  expect(store.metrics.findings(then.cluster)).toEqual([]);
  store.metrics.save(owner, ['job'], []);
  expect(store.metrics.owners('job')).toEqual([owner]);
});

// The history has the night `red`, and its alert about web-2.
test.for([
  [['red', 'unchanged'], []],
  [['unchanged'], []],
  [['red', 'repaired'], [['resolved', undefined]]],
  [['repaired'], [['resolved', undefined]]],
  [['red', 'replaced'], [['resolved', ['node web-2']]]],
  [['replaced'], [['untested', undefined]]],
] as const)('with the records %j, an alert of 275df384 is followed by %j', async ([records, expected]) => {
  const read = (name: string) => readFileSync(join(RELEASED, '275df384/history', name));
  writeFileSync(join(folder, 'history.sqlite'), read('history.sqlite'));
  for (const name of records) writeFileSync(join(folder, `${name}.ndjson`), gunzipSync(read(`${name}.ndjson.gz`)));
  using store = new HistoryStore(join(folder, 'history.sqlite'));
  const { id, at } = store.series()[0] ?? expect.unreachable();
  expect(await addRecords(store, folder, allChecks)).toMatchObject({ added: 1 });
  await backfillFacts(store, id, allChecks);
  const { episodes } = historyOf(store, id, at) ?? expect.unreachable();
  const due = dueAlerts(id, episodes, store.alerts(id, 'webhook'), { now: new Date(at), remindAfterHours: 72, findings: new Map() });
  expect(episodes).toHaveLength(1);
  expect(due.map(({ kind, removed }) => [kind, removed])).toEqual(expected);
});
