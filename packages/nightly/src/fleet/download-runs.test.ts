import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { recordFileName } from 'aisbf-check/commands';
import { uniq } from 'es-toolkit';
import { expect, onTestFinished, test } from 'vitest';
import type { S3Bucket } from '../storage/s3-bucket.js';
import { downloadLatestRuns } from './download-runs.js';
import { latestRun, type StoredRun, storedRunsIn } from './latest-records.js';

const healthy = await readFile(new URL('../../../../fixtures/records/0.99.87-healthy.ndjson', import.meta.url), 'utf8');
const start = JSON.parse(healthy.slice(0, healthy.indexOf('\n')));

interface Night {
  readonly name?: string;
  readonly host?: string;
  readonly file?: string;
  readonly fields?: object;
}

async function aFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  return folder;
}

/** Writes the first line of a record for each night, a month apart. */
async function write(folder: string, nights: readonly Night[]): Promise<void> {
  for (const [month, { name = 'shop', host = 'shop.test', file, fields }] of nights.entries()) {
    const at = new Date(Date.UTC(2026, month));
    const cluster = { ...start.cluster, name, entry: undefined, nodes: [{ id: 'n1', url: `http://${host}:17765` }] };
    await writeFile(join(folder, file ?? recordFileName(name, at)), `${JSON.stringify({ ...start, at, cluster, ...fields })}\n`);
  }
}

async function bucketOf(nights: readonly Night[]) {
  const [folder, downloads] = await Promise.all([aFolder(), aFolder()]);
  await write(folder, nights);
  const fetched: string[] = [];
  const read = (name: string) => readFile(join(folder, name));
  const bucket: S3Bucket = {
    put: (name, body) => writeFile(join(folder, name), body),
    get: (name) => read(name).finally(() => fetched.push(name)),
    list: async () => Promise.all((await readdir(folder)).map(async (name) => ({ name, size: (await read(name)).length }))),
  };
  return { folder, downloads, bucket, fetched };
}

const LONG_AGO = new Date(0);
const MEMBERS = [{ name: 'shop', addresses: ['shop.test:17765'] }];

async function chosenFrom(runs: readonly StoredRun[], members?: typeof MEMBERS, since = LONG_AGO) {
  const clusters = members ?? uniq(runs.map(({ name }) => name)).map((name) => ({ name, addresses: [] }));
  const chosen = await Promise.all(clusters.map(({ name, addresses }) => latestRun(runs, name, addresses, since)));
  return chosen.map((run) => `${run?.name} ${run?.at}`).toSorted();
}

test.each<[string, readonly Night[], number, typeof MEMBERS?]>([
  ['full runs', [{}, {}, { name: 'shop-eu' }, { name: 'shop-eu' }], 2],
  [
    'later runs that are filtered, quick or replays',
    [{}, {}, ...[{ selection: { node: ['n1'] } }, { quick: true }, { replayOf: 'a' }].map((fields) => ({ fields }))],
    4,
  ],
  ['names that give the same file name', [{ name: '大阪' }, { name: '東京' }, { name: '東京' }], 3],
  ['a later run of another cluster with that name', [{}, {}, { host: 'staging.test' }], 2, MEMBERS],
  ['a name that the user chose', [{}, { file: 'latest.ndjson' }], 2],
])('a bucket with %s gives the runs that a folder gives', async (_, nights, expectedDownloads, members) => {
  const { folder, downloads, bucket, fetched } = await bucketOf(nights);
  const downloaded = await downloadLatestRuns(bucket, downloads, LONG_AGO, members);
  expect(await chosenFrom(downloaded, members)).toEqual(await chosenFrom(await storedRunsIn(folder), members));
  expect(fetched).toHaveLength(expectedDownloads);
});

test.each([
  ['the full run within the age', '2026-01-15', '2026-02-01', 3],
  ['the latest quick run if the full one is older', '2026-02-15', '2026-04-01', 3],
  ['the latest run if all are older', '2026-06-01', '2026-04-01', 1],
])('a folder and a bucket give %s', async (_, oldest, chosen, expectedDownloads) => {
  const { folder, downloads, bucket, fetched } = await bucketOf([{}, {}, { fields: { quick: true } }, { fields: { quick: true } }]);
  const since = new Date(oldest);
  for (const runs of [await storedRunsIn(folder), await downloadLatestRuns(bucket, downloads, since)])
    expect(await chosenFrom(runs, undefined, since)).toEqual([expect.stringContaining(chosen)]);
  expect(fetched).toHaveLength(expectedDownloads);
});

test('a record is downloaded again only if its copy is not whole, or if each run uses its name', async () => {
  const { folder, downloads, bucket, fetched } = await bucketOf([{ name: 'cut' }, { name: 'whole' }, { file: 'latest.ndjson' }]);
  await downloadLatestRuns(bucket, downloads, LONG_AGO);
  const cut = fetched.splice(0).find((name) => name.startsWith('cut')) ?? '';
  await writeFile(join(downloads, cut), '{"type":');
  await write(folder, [{ file: 'latest.ndjson' }]);
  await write(downloads, [{ name: 'no-longer-in-the-bucket' }]);
  expect(await chosenFrom(await downloadLatestRuns(bucket, downloads, LONG_AGO))).toEqual(await chosenFrom(await storedRunsIn(folder)));
  expect(fetched.toSorted()).toEqual([cut, 'latest.ndjson']);
});
