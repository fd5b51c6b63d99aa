import { partition } from 'es-toolkit';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { Baseline } from '../../diagnose/policy/baseline.js';
import type { Check } from '../../engine/check.js';
import type { RunStarted } from '../../record/events.js';
import { RECORDS_FOLDER } from '../../record/file-name.js';
import { type Narrowed, scopeOf } from '../../record/scope-of-run.js';
import { type Assessment, assessOnItsDay } from '../assess.js';
import { UsageError } from '../exit-codes.js';
import { readNamedRecord } from './named-record.js';
import { isRunOf, runsIn } from './stored-runs.js';

/** This value of `--baseline` selects the cluster's newest run in `reports` that exited 0. */
const LAST_GREEN = 'last-green';

const MAX_SEARCHED_RUNS = 50;

export interface BaselineSubject {
  readonly cluster: Cluster;
  /** The checks that evaluate both this run and the baseline. */
  readonly checks: readonly Check[];
  /** All checks that exist for the cluster, including those that this run skips. */
  readonly allChecks: readonly Check[];
  /** The options that limit this run to a part of the cluster, such as `--node` or `--shard`. */
  readonly narrowedTo: Narrowed;
}

const assessRecord = async (path: string, checks: readonly Check[], cwd: string): Promise<Assessment> =>
  assessOnItsDay(await readNamedRecord(path, cwd), checks);

async function findLastGreenRun(currentRun: BaselineSubject, cwd: string): Promise<Baseline> {
  const { cluster, checks, allChecks, narrowedTo } = currentRun;
  // A run with fewer `--allow` permissions tested less, so such runs are searched last.
  const hadAllPermissions = ({ start }: { readonly start: RunStarted }): boolean =>
    cluster.allow.every((permission) => start.cluster.allow.includes(permission));
  const scope = scopeOf(narrowedTo, allChecks);
  const runs = (await runsIn(RECORDS_FOLDER, cwd)).filter((run) => isRunOf(cluster, run));
  const [runsWithAllPermissions, runsWithFewerPermissions] = partition(runs, hadAllPermissions);
  for (const { path } of [...runsWithAllPermissions, ...runsWithFewerPermissions].slice(0, MAX_SEARCHED_RUNS)) {
    const run = await assessRecord(path, checks, cwd).catch(() => undefined);
    if (run?.document.exitCode !== 0) continue;
    // An empty scope means that the run covered the whole cluster.
    const runScope = scopeOf(run.view.record.started, allChecks);
    if (runScope === '' || runScope === scope) return { name: path, findings: run.document.findings, view: run.view };
  }
  const runKind = scope === '' ? 'whole run' : 'run';
  throw new UsageError(
    `Failed to find a ${runKind} of ${cluster.name} with exit code 0: there is none among the newest records in reports. Please name a record (--baseline RECORD).`,
  );
}

/** @throws {UsageError} if there is no such run */
export async function readBaseline(option: string | undefined, currentRun: BaselineSubject, cwd: string): Promise<Baseline | undefined> {
  if (option === undefined) return undefined;
  if (option === LAST_GREEN) return findLastGreenRun(currentRun, cwd);
  const { document, view } = await assessRecord(option, currentRun.checks, cwd);
  return { name: option, findings: document.findings, view };
}
