import { resolve } from 'node:path';
import { assess } from 'aisbf-check';
import { type Io, messageOf, shortPath, UsageError } from 'aisbf-check/commands';
import { checksHere, readNamedRecord } from 'aisbf-check/runs';
import { summariseRun } from '../history/run-summary.js';
import type { ClusterOutcome } from './cluster-outcome.js';
import { latestRun, type StoredRun, storedRunsIn } from './latest-records.js';
import type { FleetMember } from './load-fleet.js';

type ClusterToEvaluate = Pick<FleetMember, 'name' | 'labels'> & Partial<Pick<FleetMember, 'file' | 'addresses'>>;

async function outcomeOf(
  { name, labels, file, addresses = [] }: ClusterToEvaluate,
  runs: readonly StoredRun[],
  failOn: 'error' | 'warning',
  io: Io,
): Promise<ClusterOutcome> {
  try {
    const latest = await latestRun(runs, addresses);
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
    };
  } catch (error) {
    return { cluster: name, labels, failure: messageOf(error) };
  }
}

/** @throws {UsageError} if the folder is unreadable or there is no cluster */
export async function evaluateLatestRecords(
  folder: string,
  members: readonly ClusterToEvaluate[] | undefined,
  failOn: 'error' | 'warning',
  io: Io,
): Promise<readonly ClusterOutcome[]> {
  const runsByCluster = await storedRunsIn(resolve(io.cwd, folder)).catch((cause: unknown) => {
    throw new UsageError(`Failed to read the run records in ${folder}: ${messageOf(cause)}. Please name a folder that has some.`, {
      cause,
    });
  });
  const recordedClusters = Object.keys(runsByCluster)
    .toSorted()
    .map((name) => ({ name, labels: {} }));
  const clusters = members ?? recordedClusters;
  if (clusters.length === 0)
    throw new UsageError(`Failed to read the run records in ${folder}: there is none. Please name a folder that has some.`);
  const outcomes: ClusterOutcome[] = [];
  // Records are evaluated one at a time, because each takes a lot of memory.
  for (const member of clusters) outcomes.push(await outcomeOf(member, runsByCluster[member.name] ?? [], failOn, io));
  return outcomes;
}
