import { type Interrupt, type Io, recordPath, shortPath } from 'aisbf-check/commands';
import { limitAsync } from 'es-toolkit';
import type { FleetOptions } from '../commands/fleet-options.js';
import type { ClusterJob } from './cluster-job.js';
import type { ClusterOutcome } from './cluster-outcome.js';
import { RESULT_WORDS } from './fleet-text.js';
import type { Member } from './load-fleet.js';
import { INTERRUPTED, runCluster } from './run-cluster.js';

type RunOptions = Pick<FleetOptions, 'jobs' | 'allow' | 'check' | 'skip' | 'proxy' | 'failOn' | 'timeout'>;

/** The process of a cluster reads its file anew: no secret is handed over. */
function jobOf(
  file: string,
  { name, allow: only }: Member,
  { allow, check, skip, proxy, failOn, timeout }: RunOptions,
  io: Io,
): ClusterJob {
  const record = recordPath(undefined, { name }, io);
  return {
    ...{ file, name, failOn, now: io.now().toISOString() },
    ...(only === undefined ? {} : { only }),
    ...(allow === undefined ? {} : { allow }),
    ...(check === undefined ? {} : { check }),
    ...(skip === undefined ? {} : { skip }),
    ...(proxy === undefined ? {} : { proxy }),
    ...(timeout === undefined ? {} : { timeoutMs: timeout }),
    ...(record === undefined ? {} : { record: shortPath(record, io.cwd) }),
  };
}

async function outcomeOf(member: Member, options: RunOptions, interrupt: Interrupt, io: Io): Promise<ClusterOutcome> {
  const { name: cluster, labels, file, failure } = member;
  if (failure !== undefined) return { cluster, labels, failure };
  if (file === undefined) return { cluster, labels, failure: 'the fleet file names no cluster file for it' };
  if (interrupt.signal.aborted) return { cluster, labels, failure: INTERRUPTED };
  const answer = await runCluster(jobOf(file, member, options, io), io.env, interrupt);
  if ('failure' in answer) return { cluster, labels, failure: answer.failure };
  const { run } = answer;
  return { cluster, labels: { ...(run.release === undefined ? {} : { release: run.release }), ...labels }, run };
}

/** Runs clusters, so many at once. Each keeps its own limits and budget; one that cannot run does not stop the others. */
export async function runFleet(
  members: readonly Member[],
  options: RunOptions,
  interrupt: Interrupt,
  io: Io,
): Promise<readonly ClusterOutcome[]> {
  let done = 0;
  const run = limitAsync(async (member: Member) => {
    const began = Date.now();
    const outcome = await outcomeOf(member, options, interrupt, io);
    done += 1;
    const result = RESULT_WORDS[outcome.run?.document.verdict ?? 'not-run'];
    io.stderr.write(
      `${String(done).padStart(String(members.length).length)}/${members.length}  ${outcome.cluster}: ${result}, ${((Date.now() - began) / 1000).toFixed(1)} s\n`,
    );
    return outcome;
  }, options.jobs);
  return Promise.all(members.map(run));
}
