import { statSync } from 'node:fs';
import { rename, rm, writeFile } from 'node:fs/promises';
import { basename, join, win32 } from 'node:path';
import { isRecordFileName } from 'aisbf-check/commands';
import { groupBy, orderBy } from 'es-toolkit';
import type { BucketFile, S3Bucket } from '../storage/s3-bucket.js';
import { isFullRun, isOlderThan, latestRun, overlap, type StoredRun, storedRunAt } from './latest-records.js';
import type { FleetMember } from './load-fleet.js';

type Member = Pick<FleetMember, 'name' | 'addresses'>;

/** Matches the default name of a run record, such as `shop-2026-12-22T02-00-00-000Z.ndjson`, and captures the cluster's part. */
const RECORD_NAME = /^(.+)-\d{4}-\d\d-\d\dT[\d-]+Z\.ndjson$/;

/** Groups the records by the cluster's part of their names, the latest first. A record with any other name is a group of its own. */
function groupsOf(files: readonly BucketFile[]): readonly (readonly BucketFile[])[] {
  // Others write to the bucket, so a key with a slash or backslash must not become a path.
  const records = files.filter(({ name }) => name.endsWith('.ndjson') && win32.basename(name) === name);
  return Object.values(groupBy(orderBy(records, ['name'], ['desc']), ({ name }) => RECORD_NAME.exec(name)?.[1] ?? name));
}

/** A record with a time in its name never changes, so a whole copy is kept. Any other name may be used again by each run. */
async function download(bucket: S3Bucket, { name, size }: BucketFile, path: string): Promise<void> {
  const localSize = statSync(path, { throwIfNoEntry: false })?.size;
  if (RECORD_NAME.test(name) && localSize && localSize === (size ?? localSize)) return;
  const partial = `${path}.${process.pid}.part`;
  try {
    // A record must be readable only by its owner.
    await writeFile(partial, await bucket.get(name), { mode: 0o600 });
    await rename(partial, path);
  } finally {
    await rm(partial, { force: true });
  }
}

/** Whether the older records of a run's group can no longer change the report. `runs` has the group's runs up to this one. */
async function endsSearch(
  run: StoredRun,
  runs: readonly StoredRun[],
  since: Date,
  members: readonly Member[] | undefined,
): Promise<boolean> {
  const file = basename(run.path);
  if (!isRecordFileName(run.name, file)) return false;
  // A file name keeps only some characters of a cluster's name. Without a fleet file, any older record may then be of another cluster.
  if (members === undefined && RECORD_NAME.exec(file)?.[1] !== run.name) return false;
  const wanted: Member | undefined = members === undefined ? { name: run.name } : members.find(({ name }) => isRecordFileName(name, file));
  if (wanted === undefined) return true;
  const { name, addresses = [] } = wanted;
  const isOfCluster = addresses.length === 0 ? !run.isOfLab : overlap(run.addresses, addresses);
  if (!isOfCluster || run.isReplay) return false;
  const chosen = await latestRun(runs, name, addresses, since);
  return isOlderThan(run, since) ? chosen !== undefined : chosen === run && (await isFullRun(run));
}

/**
 * Downloads the records of each cluster, back to the one that a report would choose from all of them. Files of earlier downloads count only
 * while the bucket has them.
 * @param since no full run before this time is preferred to a later run
 * @param members the clusters of the fleet file; the default is every cluster
 */
export async function downloadLatestRuns(
  bucket: S3Bucket,
  folder: string,
  since: Date,
  members?: readonly Member[],
): Promise<readonly StoredRun[]> {
  const all: StoredRun[] = [];
  for (const group of groupsOf(await bucket.list())) {
    const runs: StoredRun[] = [];
    for (const file of group) {
      const path = join(folder, file.name);
      await download(bucket, file, path);
      const run = await storedRunAt(path);
      if (run === undefined) continue;
      runs.push(run);
      if (await endsSearch(run, runs, since, members)) break;
    }
    all.push(...runs);
  }
  return all;
}
