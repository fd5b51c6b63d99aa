import { basename } from 'node:path';
import { minBy } from 'es-toolkit';
import { addressesOf, isSameCluster } from '../../cluster-file/addresses.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { JudgedCase } from '../../judge/run-view.js';
import type { Allowance } from '../../model/effect.js';
import type { RunRecord } from '../../record/events.js';
import { readableCaseId } from '../../report/specs/readable-id.js';
import { terminalText } from '../../report/terminal-text.js';
import { plural } from '../../report/words.js';
import { assess } from '../../run/assess.js';
import { UsageError } from '../../run/exit-codes.js';
import { onlyCases } from '../../run/only-cases.js';
import { runChecks, subjectOf } from '../../run/run-checks.js';
import { readNamedRecord } from '../../run/stored/named-record.js';
import { recordPath } from '../options/run-options.js';
import { shortPath } from '../output/short-path.js';
import { onInterrupt } from '../process/interrupt.js';
import type { Io } from '../process/io.js';
import { recordedClusterFile } from './recorded-cluster-file.js';
import { type ReplayedCase, replayedCase } from './replayed-case.js';
import { successorsOf } from './successors.js';

const OUTCOME_LABELS: Readonly<Record<ReplayedCase['outcome'], string>> = {
  fixed: 'FIXED',
  'still-fails': 'STILL FAILS',
  different: 'DIFFERENT',
  'cannot-replay': 'CANNOT REPLAY',
};
/** The worst of several repeats counts. */
const RANK_BY_STATUS = { fail: 0, unknown: 1, 'not-evaluated': 1, 'not-applicable': 1, pass: 2 } as const;
const COLUMN_GAP = 2;
const LABEL_WIDTH = Math.max(...Object.values(OUTCOME_LABELS).map((label) => label.length)) + COLUMN_GAP;

export function replayText(cases: readonly ReplayedCase[]): string {
  const lines = cases.map(({ id, outcome, why }) => {
    const label = OUTCOME_LABELS[outcome].padEnd(LABEL_WIDTH);
    return why === '' ? `${label}${readableCaseId(id)}` : `${label}${readableCaseId(id)}  ${why}`;
  });
  const fixedCount = cases.filter(({ outcome }) => outcome === 'fixed').length;
  return `${[...lines, '', `${fixedCount} of ${plural(cases.length, 'failed test case')} fixed`].join('\n')}\n`;
}

export interface ReplayOptions {
  readonly cluster?: string;
  readonly allow?: readonly Allowance[];
  readonly testCase?: readonly string[];
  readonly node?: readonly string[];
  readonly via?: 'direct' | 'balancer';
  readonly vantage?: string;
  readonly record?: string;
  readonly otherCluster?: true;
  readonly json?: true;
}

function isWanted({ id, cell }: JudgedCase, options: ReplayOptions): boolean {
  // A test case that names a node but has no `entry` counts as direct.
  const via = cell.entry ?? (cell.node === undefined ? undefined : 'direct');
  const matchesId = options.testCase === undefined || options.testCase.includes(id);
  const matchesNode = options.node === undefined || options.node.some((nodeId) => nodeId === cell.node);
  const matchesVia = options.via === undefined || options.via === via;
  return matchesId && matchesNode && matchesVia;
}

/** @throws {UsageError} if the record has several and none is chosen, or it lacks the chosen one */
function selectRun(record: RunRecord, vantage: string | undefined): RunRecord {
  const runs = record.merged?.by === 'vantage' ? record.merged.parts : [record];
  const vantageNames = runs.map(({ started }) => started.vantage).filter((name) => name !== undefined);
  const selected = runs.find(({ started }) => started.vantage === vantage);
  if (selected !== undefined) return selected;
  if (runs.length === 1 && vantage === undefined) return record;
  const reason =
    vantageNames.length === 0
      ? 'it names no vantage point. Please omit --vantage'
      : `it is of ${vantageNames.join(' and ')}. Please run it at one of them, with --vantage ${vantageNames[0]}`;
  throw new UsageError(`Failed to replay the record${vantage === undefined ? '' : ` from ${vantage}`}: ${reason}.`);
}

const MAX_ADDRESSES = 5;

function describeCluster(cluster: Cluster): string {
  const addresses = addressesOf(cluster);
  const omittedCount = addresses.length - MAX_ADDRESSES;
  if (addresses.length === 0) return cluster.name;
  return `${cluster.name} at ${addresses.slice(0, MAX_ADDRESSES).join(', ')}${omittedCount > 0 ? ` and ${omittedCount} more` : ''}`;
}

/** @throws {UsageError} if the record comes from another cluster and `--other-cluster` is not set */
function assertSameCluster({ started }: RunRecord, cluster: Cluster, { otherCluster }: ReplayOptions): void {
  if (otherCluster === true || isSameCluster(started.cluster, cluster)) return;
  throw new UsageError(
    `Failed to replay the record: it is of ${describeCluster(started.cluster)}, and the cluster file${cluster.file === undefined ? '' : ` ${cluster.file}`} names ${describeCluster(cluster)}. Please name the file of the recorded cluster (--cluster FILE). If you mean this one, such as a lab or a cluster that has moved, add --other-cluster.`,
  );
}

/** Exits 0 only if all test cases are fixed. */
export async function runReplay(path: string, options: ReplayOptions, io: Io): Promise<void> {
  const record = selectRun(await readNamedRecord(path, io.cwd), options.vantage);
  const { cluster, checks } = await subjectOf({
    cluster: options.cluster ?? (await recordedClusterFile(record.started.cluster.file, path, io)),
    allow: options.allow,
    env: io.env,
    cwd: io.cwd,
  });
  assertSameCluster(record, cluster, options);
  const { cells } = assess(record, checks, { now: io.now() }).view;
  const failed = cells.filter(({ verdict }) => verdict.status === 'fail');
  const casesToReplay = failed.filter((judged) => isWanted(judged, options));
  if (casesToReplay.length === 0) {
    const why = failed.length === 0 ? 'none failed in it' : 'the filters select none of its failed test cases';
    throw new UsageError(`Failed to find a test case to replay in ${path}: ${why}. Please name another record, or select more.`);
  }
  const successors = (failedCase: JudgedCase) => successorsOf(failedCase, record.started.cluster, cluster);
  const ids = new Set(casesToReplay.flatMap(successors));
  const newRecordPath = recordPath(options.record, cluster, io);
  io.stderr.write(`replaying ${plural(ids.size, 'test case')} on ${describeCluster(cluster)}\n`);
  using interrupt = onInterrupt(io.stderr);
  const { view } = await runChecks({
    cluster,
    checks: onlyCases(checks, ids),
    disambiguate: false,
    replayOf: basename(path),
    record: newRecordPath === undefined ? undefined : shortPath(newRecordPath, io.cwd),
    cwd: io.cwd,
    signal: interrupt.signal,
    onTestData: interrupt.onTestData,
  });
  const cases = casesToReplay.map((failedCase) => {
    const repeats = successors(failedCase).map((successor) => view.cells.find(({ id }) => id === successor));
    const replayed = minBy(repeats, (repeat) => RANK_BY_STATUS[repeat?.verdict.status ?? 'unknown']);
    return replayedCase(failedCase, replayed);
  });
  io.stdout.write(options.json ? `${JSON.stringify({ version: 1, cases }, null, 2)}\n` : terminalText(replayText(cases)));
  io.end(cases.every(({ outcome }) => outcome === 'fixed') ? 0 : 1);
}
