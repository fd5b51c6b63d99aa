import { changesBetween } from '../../changes/changes-between.js';
import { type ClusterState, stateOf } from '../../changes/state.js';
import { type ClusterPlaces, isSameCluster } from '../../cluster-file/addresses.js';
import { terminalText } from '../../report/terminal-text.js';
import { type Assessment, assessOnItsDay } from '../../run/assess.js';
import { UsageError } from '../../run/exit-codes.js';
import { readNamedRecord } from '../../run/stored/named-record.js';
import { isExport, isRunOf, runsIn } from '../../run/stored/stored-runs.js';
import { checksHere } from '../inputs/local-checks.js';
import { clusterHere } from '../inputs/local-cluster.js';
import type { Io } from '../process/io.js';
import { type ChangesDocument, type ComparedRun, changesText } from './changes-text.js';
import { judgeStoredRun, lastGreenBefore, type RunArchive, runsBefore } from './last-green.js';

export interface ChangesOptions {
  readonly folder: string;
  readonly cluster?: string;
  readonly json?: true;
}

/** The runs between the two compared runs show when each change happened. At most this many are read, at even intervals. */
const MAX_RUNS_BETWEEN = 20;

const startOf = ({ view }: Assessment) => view.record.started;

async function assessNamedRun(path: string, { cwd, checks }: RunArchive): Promise<Assessment> {
  const record = await readNamedRecord(path, cwd);
  if (isExport(record.started))
    throw new UsageError(`Failed to compare ${path}: an export has placeholders for names and values. Please name the record itself.`);
  return assessOnItsDay(record, checks, { recordPath: path });
}

/** Returns the newest run that is not a shard of a larger run. Runs with filters are considered only if every run has filters. */
async function findNewestRun(cluster: ClusterPlaces | undefined, archive: RunArchive): Promise<Assessment> {
  const runs = (await runsIn(archive.folder, archive.cwd)).filter(
    (run) => !isExport(run.start) && (cluster === undefined || isRunOf(cluster, run)),
  );
  const unfiltered = runs.filter(({ start }) => start.selection === undefined);
  for (const run of unfiltered.length > 0 ? unfiltered : runs) {
    const assessment = await judgeStoredRun(run, archive);
    if (assessment !== undefined && startOf(assessment).shard === undefined) return assessment;
  }
  const ofCluster = cluster === undefined ? '' : ` of ${cluster.name}`;
  throw new UsageError(
    `Failed to find a run${ofCluster}: ${archive.folder} has no record of one. Please diagnose that cluster first, or name two records.`,
  );
}

async function findLastGreenRun(after: Assessment, archive: RunArchive): Promise<Assessment> {
  const green = await lastGreenBefore(startOf(after), archive, Number.POSITIVE_INFINITY);
  if (green !== undefined) return green;
  throw new UsageError(
    `Failed to find a green run before ${after.document.record}: no earlier run in ${archive.folder} had exit code 0. Please name a record, as in aisbf-check changes BEFORE`,
  );
}

/** Only runs from the same `vantage` count. */
async function statesBetween(before: Assessment, after: Assessment, archive: RunArchive): Promise<readonly ClusterState[]> {
  const runs = (await runsBefore(startOf(after), archive)).filter(
    ({ start }) => start.at > startOf(before).at && start.vantage === startOf(after).vantage,
  );
  const step = Math.ceil(runs.length / MAX_RUNS_BETWEEN);
  const states = [];
  for (const run of runs.toReversed().filter((_, index) => index % step === 0)) {
    const assessment = await judgeStoredRun(run, archive);
    if (assessment !== undefined) states.push(stateOf(assessment.view));
  }
  return states;
}

const summaryOf = (run: Assessment): ComparedRun => ({ record: run.document.record, at: startOf(run).at, exitCode: run.document.exitCode });

/** A change is not a failure, so the command exits 0. */
export async function runChanges(
  beforePath: string | undefined,
  afterPath: string | undefined,
  options: ChangesOptions,
  io: Io,
): Promise<void> {
  const archive = { folder: options.folder, cwd: io.cwd, checks: await checksHere(options.cluster, io) };
  const namedBefore = beforePath === undefined ? undefined : await assessNamedRun(beforePath, archive);
  const cluster = namedBefore === undefined ? await clusterHere(io, options.cluster) : startOf(namedBefore).cluster;
  const after = afterPath === undefined ? await findNewestRun(cluster, archive) : await assessNamedRun(afterPath, archive);
  const before = namedBefore ?? (await findLastGreenRun(after, archive));
  if (startOf(before).at > startOf(after).at)
    throw new UsageError(
      `Failed to compare ${beforePath} with ${after.document.record}: it is the later run. Please name the earlier one first.`,
    );
  if (!isSameCluster(startOf(before).cluster, startOf(after).cluster))
    io.stderr.write('Warning: the two runs share no address, so they may be of different clusters.\n');
  const document: ChangesDocument = {
    version: 1,
    cluster: after.document.cluster,
    before: summaryOf(before),
    after: summaryOf(after),
    changes: changesBetween(stateOf(before.view), stateOf(after.view), await statesBetween(before, after, archive)),
  };
  io.stdout.write(options.json ? `${JSON.stringify(document, null, 2)}\n` : terminalText(changesText(document)));
}
