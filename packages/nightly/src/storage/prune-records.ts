import { realpath, rm } from 'node:fs/promises';
import { resolve } from 'node:path';
import { type Io, messageOf, plural } from 'aisbf-check/commands';
import { expiredRecords, type Retention } from 'aisbf-check/runs';
import { daysBefore } from '../history/days.js';
import { recordsOfCluster } from '../history/records-of-cluster.js';
import type { ClusterAndFilter } from '../history/series.js';

interface Pruning extends Pick<Retention, 'checks'> {
  readonly cluster: Pick<ClusterAndFilter, 'name' | 'addresses'>;
  readonly days: number;
  /** The files that the command line names, such as the record of `--baseline`. They stay. */
  readonly givenFiles: readonly string[];
}

/** Deletes a cluster's old run records. It needs neither the history nor free space, so that it can free a full disk. */
export async function pruneRecords({ cluster, checks, days, givenFiles }: Pruning, { cwd, now, stderr }: Io): Promise<void> {
  // A file may be named through a symbolic link.
  const realPathOf = (path: string): Promise<string> => realpath(resolve(cwd, path)).catch(() => resolve(cwd, path));
  const given = new Set(await Promise.all(givenFiles.map(realPathOf)));
  const own = await recordsOfCluster(cluster, cwd);
  const files: string[] = [];
  for (const path of await expiredRecords({ clusterName: cluster.name, checks, before: daysBefore(now(), days) }, cwd, now()))
    if (own.has(path) && !given.has(await realPathOf(path))) files.push(resolve(cwd, path));
  const outcomes = await Promise.allSettled(files.map((file) => rm(file, { force: true })));
  const failures = outcomes.filter((outcome) => outcome.status === 'rejected');
  const deleted = files.length - failures.length;
  if (deleted > 0) stderr.write(`${plural(deleted, 'run record')} deleted, older than ${plural(days, 'day')}\n`);
  const cause: unknown = failures[0]?.reason;
  if (cause === undefined) return;
  throw new Error(
    `Failed to delete ${plural(failures.length, 'old run record')}: ${messageOf(cause)}. Please let this user write to the folder.`,
    { cause },
  );
}
