import { mkdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { type Io, keepOutOfGit, messageOf, plural, RECORDS_FOLDER, shortPath, UsageError } from 'aisbf-check/commands';
import { assess, causeAndAdvice, checksHere, readNamedRecord } from 'aisbf-check/runs';
import { uniq } from 'es-toolkit';
import { daysBefore } from '../history/days.js';
import { summariseRun } from '../history/run-summary.js';
import { openBucket } from '../storage/s3-bucket.js';
import { parseS3Location } from '../storage/s3-location.js';
import type { ClusterOutcome } from './cluster-outcome.js';
import { downloadLatestRuns } from './download-runs.js';
import { isOlderThan, latestRun, type StoredRun, storedRunsIn } from './latest-records.js';
import type { FleetMember } from './load-fleet.js';

type ClusterToEvaluate = Pick<FleetMember, 'name' | 'labels'> & Partial<Pick<FleetMember, 'file' | 'addresses'>>;

interface RecordOptions {
  readonly failOn: 'error' | 'warning';
  /** In days. */
  readonly maxAge: number;
}

async function outcomeOf(
  { name, labels, file, addresses = [] }: ClusterToEvaluate,
  runs: readonly StoredRun[],
  { failOn, maxAge }: RecordOptions,
  since: Date,
  io: Io,
): Promise<ClusterOutcome> {
  try {
    const latest = await latestRun(runs, name, addresses, since);
    if (latest === undefined) return { cluster: name, labels, failure: 'the folder has no run record of it' };
    const runRecord = await readNamedRecord(latest.path, io.cwd);
    const checks = await checksHere(file, io);
    const assessment = assess(runRecord, checks, { now: io.now(), failOn, recordPath: shortPath(latest.path, io.cwd) });
    const release = runRecord.decided?.release;
    const { environment } = runRecord.started.cluster;
    return {
      cluster: name,
      labels: { ...(release === undefined ? {} : { release }), environment, ...labels },
      run: { document: assessment.document, summary: summariseRun(assessment, checks), release },
      ...(isOlderThan(latest, since) && { staleness: `its latest record is older than ${plural(maxAge, 'day')} (--max-age)` }),
    };
  } catch (error) {
    return { cluster: name, labels, failure: messageOf(error) };
  }
}

/** Records from a bucket are downloaded to this folder, so that other commands can read them later. */
const DOWNLOADS_FOLDER = join(RECORDS_FOLDER, 'from-s3');

/** @throws {UsageError} if the folder or bucket is unreadable */
async function runsFrom(
  from: string,
  members: readonly ClusterToEvaluate[] | undefined,
  since: Date,
  io: Io,
): Promise<readonly StoredRun[]> {
  const location = parseS3Location(from);
  if (location === undefined)
    return storedRunsIn(resolve(io.cwd, from)).catch((cause: unknown) => {
      throw new UsageError(`Failed to read the run records in ${from}: ${messageOf(cause)}. Please name a folder that has some.`, {
        cause,
      });
    });
  using bucket = await openBucket(location, 'fleet --from', io.env);
  const folder = resolve(io.cwd, DOWNLOADS_FOLDER, location.bucket, location.prefix);
  try {
    await mkdir(folder, { recursive: true });
    keepOutOfGit(DOWNLOADS_FOLDER, io.cwd);
    return await downloadLatestRuns(bucket, folder, since, members);
  } catch (cause) {
    throw new UsageError(`Failed to read ${from}: ${causeAndAdvice(cause, 'check the bucket and the AWS variables')}.`, { cause });
  }
}

/** @throws {UsageError} if the folder or bucket is unreadable, or there is no cluster */
export async function evaluateLatestRecords(
  from: string,
  members: readonly ClusterToEvaluate[] | undefined,
  options: RecordOptions,
  io: Io,
): Promise<readonly ClusterOutcome[]> {
  const since = new Date(daysBefore(io.now(), options.maxAge));
  const runs = await runsFrom(from, members, since, io);
  const clusters = members ?? uniq(runs.map(({ name }) => name)).map((name) => ({ name, labels: {} }));
  if (clusters.length === 0)
    throw new UsageError(`Failed to read the run records in ${from}: there is none. Please name a folder that has some.`);
  const outcomes: ClusterOutcome[] = [];
  // Records are evaluated one at a time, because each takes a lot of memory.
  for (const member of clusters) outcomes.push(await outcomeOf(member, runs, options, since, io));
  return outcomes;
}
