import { copyFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { backfillAddresses } from './backfill-addresses.js';
import { historyOf } from './history.js';
import { historyText } from './history-text.js';
import type { RunSummary } from './run-summary.js';
import { HistoryStore } from './store.js';

const SAMPLE = fileURLToPath(new URL('../../../../fixtures/history/87fd6f3.sqlite', import.meta.url));
const RECORD = fileURLToPath(new URL('../../../../fixtures/records/0.99.87-healthy.ndjson', import.meta.url));
const LAST_RECORD = 'example-2026-12-24T02-44-23-587Z.ndjson';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'aisbf-check-history-'));
  await copyFile(SAMPLE, join(folder, 'history.sqlite'));
});
afterEach(() => rm(folder, { recursive: true, force: true }));

const open = (): HistoryStore => new HistoryStore(join(folder, 'history.sqlite'));

const nightAt = (address: string): RunSummary => ({
  subject: { name: 'example', addresses: [address], scope: '' },
  ...{ at: '2026-12-25T02:00:00.000Z', exitCode: 0, isWhole: true, allowed: [], findings: [], results: [] },
});

/** The start of a stored record, changed to belong to the given cluster. */
async function startAt(host: string): Promise<string> {
  const [first = ''] = (await readFile(RECORD, 'utf8')).split('\n');
  return `${first.replaceAll('127.0.0.1', host).replace('"name":"released-nodes"', '"name":"example"')}\n`;
}

it('a history of an earlier version has the same series and findings', () => {
  using store = open();
  expect(store.series().map(({ id, runs }) => [id, runs])).toEqual([['example', 3]]);
  expect(historyText(historyOf(store, 'example', '') ?? expect.fail())).toBe(
    'example: 3 runs from 2026-12-24 to 2026-12-24, the last ended with exit code 0\n' +
      'RESOLVED  error    aisbf-2 does not use the shared database  (seen in 2 runs from 2026-12-24 to 2026-12-24)\n',
  );
});

it('an earlier history continues with the cluster of its records, not with a lab of the same name', async () => {
  await writeFile(join(folder, LAST_RECORD), await startAt('10.0.0.11'));
  using store = open();
  await backfillAddresses(store, folder);
  store.add([
    { file: 'lab.ndjson', summary: nightAt('127.0.0.1:40123') },
    { file: 'night.ndjson', summary: nightAt('10.0.0.11:17761') },
  ]);
  expect(store.series().map(({ id, runs }) => [id, runs])).toEqual(
    expect.arrayContaining([
      ['example', 4],
      ['example at 127.0.0.1:40123', 1],
    ]),
  );
});

it('an earlier history without records continues with the next run of the same name', () => {
  using store = open();
  store.add([{ file: 'night.ndjson', summary: nightAt('10.0.0.11:17761') }]);
  expect(store.series().map(({ id, runs }) => [id, runs])).toEqual([['example', 4]]);
});
