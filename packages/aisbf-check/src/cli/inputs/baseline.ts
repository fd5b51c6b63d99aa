import { partition } from 'es-toolkit';
import type { Check } from '../../checks/core/check.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { Baseline } from '../../diagnose/policy/baseline.js';
import type { RunStarted } from '../../record/events.js';
import { type Narrowed, scopeOf } from '../../record/scope-of-run.js';
import { type Assessment, assessOnItsDay } from '../../run/assess.js';
import { isRunOf, RECORDS_FOLDER, runsIn } from '../changes/stored-runs.js';
import { UsageError } from '../process/exit-codes.js';
import type { Io } from '../process/io.js';
import { readNamedRecord } from './named-record.js';

/** The word for the newest run of this cluster in `reports` that ended with 0. */
const LAST_GREEN = 'last-green';

/** Runs of this cluster that are judged for it, newest first. */
const MAX_RUNS = 50;

/** A run that is about to be compared. */
export interface Compared {
  readonly cluster: Cluster;
  /** By which both are judged. */
  readonly checks: readonly Check[];
  /** All that the cluster has. */
  readonly known: readonly Check[];
  readonly narrowedTo: Narrowed;
}

const judged = async (path: string, checks: readonly Check[], { cwd }: Pick<Io, 'cwd'>): Promise<Assessment> =>
  assessOnItsDay(await readNamedRecord(path, cwd), checks);

async function lastGreen({ cluster, checks, known, narrowedTo }: Compared, io: Pick<Io, 'cwd'>): Promise<Baseline> {
  // One that was allowed less has looked at less: it is taken if there is no other.
  const sawAsMuch = ({ start }: { readonly start: RunStarted }): boolean =>
    cluster.allow.every((effect) => start.cluster.allow.includes(effect));
  const scope = scopeOf(narrowedTo, known);
  const runs = (await runsIn(RECORDS_FOLDER, io.cwd)).filter((run) => isRunOf(cluster, run));
  const [like, others] = partition(runs, sawAsMuch);
  for (const { path } of [...like, ...others].slice(0, MAX_RUNS)) {
    const run = await judged(path, checks, io).catch(() => undefined);
    if (run?.document.exitCode !== 0) continue;
    const ofRun = scopeOf(run.view.record.started, known);
    if (ofRun === '' || ofRun === scope) return { name: path, findings: run.document.findings };
  }
  const what = scope === '' ? 'whole run' : 'run';
  throw new UsageError(
    `Failed to find a ${what} of ${cluster.name} that ended with 0: there is none among the newest records in reports. Please name a record (--baseline RECORD).`,
  );
}

/**
 * The run whose findings are known, as `--baseline` names it.
 * @throws {UsageError} where there is none
 */
export async function readBaseline(option: string | undefined, compared: Compared, io: Pick<Io, 'cwd'>): Promise<Baseline | undefined> {
  if (option === undefined) return undefined;
  if (option === LAST_GREEN) return lastGreen(compared, io);
  const { document } = await judged(option, compared.checks, io);
  return { name: option, findings: document.findings };
}
