import { basename } from 'node:path';
import { uniqBy } from 'es-toolkit';
import { addressesOf } from '../../cluster-file/addresses.js';
import type { Check } from '../../engine/check.js';
import { isRecordFileName, RECORDS_FOLDER } from '../../record/file-name.js';
import { scopeOf } from '../../record/scope-of-run.js';
import { runsIn } from '../../run/stored/stored-runs.js';
import { lastGreenBefore } from './last-green.js';

export interface Retention {
  readonly clusterName: string;
  readonly checks: readonly Check[];
  /** Runs that started before this time (ISO 8601) have expired. */
  readonly before: string;
}

/**
 * Returns the paths of the expired records of all clusters with one name, relative to `cwd`. It leaves out the last green run of each cluster
 * and filter, because later runs are compared with it, and every file whose name a user has chosen.
 */
export async function expiredRecords({ clusterName, checks, before }: Retention, cwd: string, now: Date): Promise<readonly string[]> {
  const archive = { folder: RECORDS_FOLDER, cwd, checks };
  const expired = (await runsIn(archive.folder, cwd)).filter(
    ({ path, start }) => start.cluster.name === clusterName && start.at < before && isRecordFileName(clusterName, basename(path)),
  );
  const lastGreenPaths = new Set<string | null | undefined>();
  for (const { start } of uniqBy(expired, ({ start }) => `${addressesOf(start.cluster)} ${scopeOf(start, checks)}`)) {
    const lastGreen = await lastGreenBefore({ ...start, at: now.toISOString() }, archive, Number.POSITIVE_INFINITY);
    lastGreenPaths.add(lastGreen?.document.record);
  }
  return expired.map(({ path }) => path).filter((path) => !lastGreenPaths.has(path));
}
