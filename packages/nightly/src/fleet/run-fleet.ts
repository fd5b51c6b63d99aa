import { join } from 'node:path';
import { type Io, RECORDS_FOLDER, recordFileName } from 'aisbf-check/commands';
import { limitAsync, pick } from 'es-toolkit';
import type { FleetOptions } from '../commands/fleet-options.js';
import type { ClusterJob, ClusterListeners } from './cluster-job.js';
import type { ClusterOutcome } from './cluster-outcome.js';
import { RESULT_WORDS } from './fleet-text.js';
import type { FleetMember } from './load-fleet.js';
import { INTERRUPTED, runCluster } from './run-cluster.js';

type RunOptions = Pick<FleetOptions, 'jobs' | 'allow' | 'check' | 'skip' | 'proxy' | 'failOn' | 'timeout'>;

/** The child reads the cluster file itself, so the job contains no secrets. */
function jobOf(file: string, { name, allow }: FleetMember, options: RunOptions, io: Io): ClusterJob {
  return {
    file,
    name,
    failOn: options.failOn,
    now: io.now().toISOString(),
    only: allow,
    ...pick(options, ['allow', 'check', 'skip', 'proxy']),
    timeoutMs: options.timeout,
    record: join(RECORDS_FOLDER, recordFileName(name, io.now())),
  };
}

async function outcomeOf(member: FleetMember, options: RunOptions, listeners: ClusterListeners, io: Io): Promise<ClusterOutcome> {
  const { name, labels, file, failure } = member;
  if (failure !== undefined) return { cluster: name, labels, failure };
  if (file === undefined) return { cluster: name, labels, failure: 'the fleet file names no cluster file for it' };
  if (listeners.signal.aborted) return { cluster: name, labels, failure: INTERRUPTED };
  const result = await runCluster(jobOf(file, member, options, io), io, listeners);
  if ('failure' in result) return { cluster: name, labels, failure: result.failure };
  const { run } = result;
  return { cluster: name, labels: { ...(run.release === undefined ? {} : { release: run.release }), ...labels }, run };
}

/** Runs the clusters, `options.jobs` at a time. Each keeps its own limits and budget, and one that cannot run does not stop the others. */
export async function runFleet(
  members: readonly FleetMember[],
  options: RunOptions,
  listeners: ClusterListeners,
  io: Io,
): Promise<readonly ClusterOutcome[]> {
  let done = 0;
  const runMember = limitAsync(async (member: FleetMember) => {
    const startedAt = Date.now();
    const outcome = await outcomeOf(member, options, listeners, io);
    done += 1;
    const result = RESULT_WORDS[outcome.run?.document.verdict ?? 'not-run'];
    const total = String(members.length);
    const progress = `${String(done).padStart(total.length)}/${total}`;
    const seconds = ((Date.now() - startedAt) / 1000).toFixed(1);
    io.stderr.write(`${progress}  ${outcome.cluster}: ${result}, ${seconds} s\n`);
    return outcome;
  }, options.jobs);
  return Promise.all(members.map(runMember));
}
