import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join, win32 } from 'node:path';
import type { S3Bucket } from './s3-bucket.js';

/** Matches the default name of a run record, such as `shop-2026-12-22T02-00-00-000Z.ndjson`, and captures the cluster's name. */
const RECORD_NAME = /^(.+)-\d{4}-\d\d-\d\dT[\d-]+Z\.ndjson$/;

/** Returns the latest run record of each cluster, judging by file names. Records with custom names are all returned. */
export function latestOf(names: readonly string[]): readonly string[] {
  const recordsOldestFirst = names.filter((name) => name.endsWith('.ndjson')).toSorted();
  const latest = new Map<string, string>();
  for (const name of recordsOldestFirst) {
    const cluster = RECORD_NAME.exec(name)?.[1] ?? name;
    latest.set(cluster, name);
  }
  return [...latest.values()];
}

/** Existing files are skipped, because records never change. */
export async function downloadLatestRecords(bucket: S3Bucket, folder: string): Promise<void> {
  await mkdir(folder, { recursive: true });
  // Others write to the bucket, so a key with a slash or backslash must not become a path.
  const names = (await bucket.list()).filter((name) => win32.basename(name) === name);
  for (const name of latestOf(names)) {
    const path = join(folder, name);
    // A record must be readable only by its owner.
    if (!existsSync(path)) await writeFile(path, await bucket.get(name), { mode: 0o600 });
  }
}
