import { readFile, writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Check } from '../../engine/check.js';
import type { RunStarted } from '../../record/events.js';
import { readRecord } from '../../record/reader.js';
import { RecordError } from '../../record/record-error.js';
import { type Narrowed, scopeOf } from '../../record/scope-of-run.js';
import { type Assessment, assessOnItsDay } from '../../run/assess.js';
import { isExport, isRunOf, runsIn, type StoredRun } from '../../run/stored/stored-runs.js';

const FULL_SCOPE = '';

export interface RunArchive {
  readonly folder: string;
  readonly cwd: string;
  readonly checks: readonly Check[];
}

/** This file lists the runs that did not exit 0, one per line. It saves each new run from evaluating the same failed runs again. */
const NOT_GREEN_CACHE_FILE = '.not-green';

const cacheKeyOf = ({ start }: StoredRun): string => `${start.at} ${start.seed} ${scopeOf(start, [])}`;

export const runsBefore = async ({ cluster, at }: RunStarted, { folder, cwd }: RunArchive): Promise<readonly StoredRun[]> =>
  (await runsIn(folder, cwd)).filter((run) => isRunOf(cluster, run) && run.start.at < at && !isExport(run.start));

export async function judgeStoredRun({ path }: StoredRun, { cwd, checks }: RunArchive): Promise<Assessment | undefined> {
  try {
    const record = await readRecord(resolve(cwd, path));
    return record.ended === undefined ? undefined : assessOnItsDay(record, checks, { recordPath: path });
  } catch (error) {
    if (error instanceof RecordError) return undefined;
    throw error;
  }
}

/**
 * Returns the newest run before `started` that exited 0. That run must have had no filters, or the same filters as `started`.
 *
 * @param limit the maximum number of records to evaluate; runs in the cache file do not count
 */
export async function lastGreenBefore(started: RunStarted, archive: RunArchive, limit: number): Promise<Assessment | undefined> {
  const hasMatchingScope = (run: Narrowed): boolean =>
    [FULL_SCOPE, scopeOf(started, archive.checks)].includes(scopeOf(run, archive.checks));
  // A record may be merged from partial runs, each with its own `shard` or `vantage` (the machine that it ran on). The first line of such a
  // record describes only the first partial run, so both fields are ignored until the whole record has been read.
  const mayHaveMatchingScope = ({ shard: _, vantage: __, ...start }: RunStarted): boolean => hasMatchingScope(start);
  const cacheFile = resolve(archive.cwd, archive.folder, NOT_GREEN_CACHE_FILE);
  const knownNotGreen = new Set((await readFile(cacheFile, 'utf8').catch(() => '')).split('\n'));
  const runs = (await runsBefore(started, archive)).filter(
    (run) => !knownNotGreen.has(cacheKeyOf(run)) && (hasMatchingScope(run.start) || mayHaveMatchingScope(run.start)),
  );
  for (const run of runs.slice(0, limit)) {
    const assessment = await judgeStoredRun(run, archive);
    if (assessment === undefined || !hasMatchingScope(assessment.view.record.started)) continue;
    if (assessment.document.exitCode === 0) return assessment;
    // A green run does not exit 0 if it is evaluated without one of its custom checks. That result must not be cached.
    const hasAllChecks = run.start.checks.every(({ id }) => archive.checks.some((check) => check.id === id));
    // A read-only folder only makes the next search slower, so a failed write is ignored.
    if (hasAllChecks) await writeFile(cacheFile, `${cacheKeyOf(run)}\n`, { flag: 'a' }).catch(() => undefined);
  }
  return undefined;
}
