import { readFile, writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Check } from '../../checks/core/check.js';
import type { RunStarted } from '../../record/events.js';
import { readRecord } from '../../record/reader.js';
import { RecordError } from '../../record/record-error.js';
import { type Narrowed, scopeOf } from '../../record/scope-of-run.js';
import { type Assessment, assessOnItsDay } from '../../run/assess.js';
import { isExport, isRunOf, runsIn, type StoredRun } from './stored-runs.js';

// Finds the last "green" run, one that exited 0, among the stored run records. A run's scope is a text that names what the run was limited
// to, such as some checks or nodes.

/** The scope of a run that covered the whole cluster. */
const FULL_SCOPE = '';

/** A folder of earlier run records, and the checks that evaluate them. */
export interface RunArchive {
  readonly folder: string;
  readonly cwd: string;
  readonly checks: readonly Check[];
}

/** This cache file lists the runs that did not exit 0, one per line. Without it, each run in an incident would re-evaluate all earlier ones. */
const NOT_GREEN_CACHE_FILE = '.not-green';

const cacheKeyOf = ({ start }: StoredRun): string => `${start.at} ${start.seed} ${scopeOf(start, [])}`;

/** Returns the earlier runs of the same cluster, newest first. Anonymized copies from the `export` command are left out. */
export const runsBefore = async ({ cluster, at }: RunStarted, { folder, cwd }: RunArchive): Promise<readonly StoredRun[]> =>
  (await runsIn(folder, cwd)).filter((run) => isRunOf(cluster, run) && run.start.at < at && !isExport(run.start));

/** Evaluates a stored run with the waivers that were valid when it started. Returns undefined if its record is corrupted or has no end. */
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
 * Returns the last green run: the newest earlier run that exited 0 and covered either the whole cluster or the same selection as this run.
 *
 * @param limit the maximum number of records to evaluate; runs in the cache file do not count
 */
export async function lastGreenBefore(started: RunStarted, archive: RunArchive, limit: number): Promise<Assessment | undefined> {
  const covers = (run: Narrowed): boolean => [FULL_SCOPE, scopeOf(started, archive.checks)].includes(scopeOf(run, archive.checks));
  // A record may be merged from several shards or vantage points (machines). Its first line then describes only the first of them, so this
  // preselection ignores both fields.
  const mayCover = ({ shard: _, vantage: __, ...start }: RunStarted): boolean => covers(start);
  const cacheFile = resolve(archive.cwd, archive.folder, NOT_GREEN_CACHE_FILE);
  const knownNotGreen = new Set((await readFile(cacheFile, 'utf8').catch(() => '')).split('\n'));
  const runs = (await runsBefore(started, archive)).filter(
    (run) => !knownNotGreen.has(cacheKeyOf(run)) && (covers(run.start) || mayCover(run.start)),
  );
  for (const run of runs.slice(0, limit)) {
    const assessment = await judgeStoredRun(run, archive);
    if (assessment === undefined || !covers(assessment.view.record.started)) continue;
    if (assessment.document.exitCode === 0) return assessment;
    // A green run is inconclusive while one of its custom checks is missing, so that result must not be cached.
    const hasAllChecks = run.start.checks.every(({ id }) => archive.checks.some((check) => check.id === id));
    // A read-only folder only makes the next search slower, so a failed write is ignored.
    if (hasAllChecks) await writeFile(cacheFile, `${cacheKeyOf(run)}\n`, { flag: 'a' }).catch(() => undefined);
  }
  return undefined;
}
