import { rm } from 'node:fs/promises';
import { resolve } from 'node:path';
import { type Io, messageOf, plural } from 'aisbf-check/commands';
import { expiredRecords, type Retention } from 'aisbf-check/runs';
import { daysBefore } from '../history/days.js';

interface Pruning extends Omit<Retention, 'before'> {
  readonly days: number;
  /** The record of `--baseline`, which every run needs. */
  readonly baseline: string | undefined;
}

/** Deletes old run records. It needs neither the history nor free space, so that it can free a full disk. */
export async function pruneRecords({ days, baseline, ...cluster }: Pruning, { cwd, now, stderr }: Io): Promise<void> {
  const expired = await expiredRecords({ ...cluster, before: daysBefore(now(), days) }, cwd, now());
  const files = expired.map((path) => resolve(cwd, path)).filter((file) => baseline === undefined || file !== resolve(cwd, baseline));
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
