import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { addressesOf, isSameCluster } from '../../cluster-file/addresses.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { JudgedCase } from '../../judge/run-view.js';
import type { Allowance } from '../../model/effect.js';
import type { RunRecord } from '../../record/events.js';
import { terminalText } from '../../report/terminal-text.js';
import { plural } from '../../report/words.js';
import { assess } from '../../run/assess.js';
import { onlyCases } from '../../run/only-cases.js';
import { runChecks, subjectOf } from '../../run/run-checks.js';
import { readNamedRecord } from '../inputs/named-record.js';
import { recordPath } from '../options/run-options.js';
import { shortPath } from '../output/short-path.js';
import { UsageError } from '../process/exit-codes.js';
import { onInterrupt } from '../process/interrupt.js';
import type { Io } from '../process/io.js';
import { type ReplayedCase, replayedCase } from './replayed-case.js';

const WORDS: Readonly<Record<ReplayedCase['outcome'], string>> = {
  fixed: 'FIXED',
  'still-fails': 'STILL FAILS',
  different: 'DIFFERENT',
  'cannot-replay': 'CANNOT REPLAY',
};
const WIDTH = Math.max(...Object.values(WORDS).map((word) => word.length)) + 2;

/** One line for each test case, then how many are fixed. Ends with a newline. */
export function replayText(cases: readonly ReplayedCase[]): string {
  const lines = cases.map(({ id, outcome, why }) => `${WORDS[outcome].padEnd(WIDTH)}${id}${why === '' ? '' : `  ${why}`}`);
  const fixed = cases.filter(({ outcome }) => outcome === 'fixed').length;
  return `${[...lines, '', `${fixed} of ${plural(cases.length, 'failed test case')} fixed`].join('\n')}\n`;
}

/** Options of `replay`. */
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

/** A test case without an entry is one of direct requests, unless it is of the balancer as such. */
function isWanted({ id, cell }: JudgedCase, { testCase, node, via }: ReplayOptions): boolean {
  const way = cell.entry ?? (cell.node === undefined ? undefined : 'direct');
  return (
    (testCase?.includes(id) ?? true) &&
    (node === undefined || (cell.node !== undefined && node.includes(cell.node))) &&
    (via === undefined || way === via)
  );
}

/** The cluster file that the run was given, if it is here and no other one is set. */
function fileOf({ started: { cluster } }: RunRecord, { env, cwd }: Io): string | undefined {
  const isHere = cluster.file !== undefined && env['AISBF_CHECK_CLUSTER'] === undefined && existsSync(resolve(cwd, cluster.file));
  return isHere ? cluster.file : undefined;
}

/**
 * The run to replay: of several vantage points the one where this is run.
 * @throws {UsageError} where the record has several and none is named, or not the one that is
 */
function runFrom(record: RunRecord, vantage: string | undefined): RunRecord {
  const places = record.merged?.by === 'vantage' ? record.merged.parts : [record];
  const names = places.flatMap(({ started }) => started.vantage ?? []);
  const own =
    places.find(({ started }) => started.vantage === vantage) ?? (places.length === 1 && vantage === undefined ? record : undefined);
  if (own !== undefined) return own;
  const known =
    names.length === 0
      ? 'it names no vantage point. Please omit --vantage'
      : `it is of ${names.join(' and ')}. Please run it at one of them, with --vantage ${names[0]}`;
  throw new UsageError(`Failed to replay the record${vantage === undefined ? '' : ` from ${vantage}`}: ${known}.`);
}

/** Addresses that are named of one cluster. */
const MAX_ADDRESSES = 5;

/** `shop at 10.0.0.10:80, 10.0.0.11:17765`. */
function clusterWords(cluster: Cluster): string {
  const addresses = addressesOf(cluster);
  const hidden = addresses.length - MAX_ADDRESSES;
  if (addresses.length === 0) return cluster.name;
  return `${cluster.name} at ${addresses.slice(0, MAX_ADDRESSES).join(', ')}${hidden > 0 ? ` and ${hidden} more` : ''}`;
}

/** @throws {UsageError} where the record is of another cluster, and nobody said that this is meant */
function demandSameCluster({ started }: RunRecord, cluster: Cluster, { otherCluster }: ReplayOptions): void {
  if (otherCluster === true || isSameCluster(started.cluster, cluster)) return;
  throw new UsageError(
    `Failed to replay the record: it is of ${clusterWords(started.cluster)}, and the cluster file${cluster.file === undefined ? '' : ` ${cluster.file}`} names ${clusterWords(cluster)}. Please name the file of the recorded cluster (--cluster FILE). If you mean this one, such as a lab or a cluster that has moved, add --other-cluster.`,
  );
}

/** Probes again what failed in a stored run, and says of each test case whether it is fixed. */
export async function replay(path: string, options: ReplayOptions, io: Io): Promise<void> {
  const record = runFrom(await readNamedRecord(path, io.cwd), options.vantage);
  const { cluster, checks } = await subjectOf({ cluster: options.cluster ?? fileOf(record, io), allow: options.allow, env: io.env });
  demandSameCluster(record, cluster, options);
  const { view } = assess(record, checks, { now: io.now() });
  const failed = view.cells.filter(({ verdict }) => verdict.status === 'fail');
  const wanted = failed.filter((judged) => isWanted(judged, options));
  if (wanted.length === 0) {
    const why = failed.length === 0 ? 'none failed in it' : 'none of those that failed in it is selected';
    throw new UsageError(`Failed to find a test case to replay in ${path}: ${why}. Please name another record, or select more.`);
  }
  const ids = new Set(wanted.map(({ id }) => id));
  const to = recordPath(options.record, cluster, io);
  io.stderr.write(`replaying ${plural(ids.size, 'test case')} on ${clusterWords(cluster)}\n`);
  using interrupt = onInterrupt(io.stderr);
  const { view: now } = await runChecks({
    cluster,
    checks: onlyCases(checks, ids),
    disambiguate: false,
    replayOf: basename(path),
    record: to === undefined ? undefined : shortPath(to, io.cwd),
    signal: interrupt.signal,
    onTestData: interrupt.onTestData,
  });
  const cases = wanted.map((judged) =>
    replayedCase(
      judged,
      now.cells.find(({ id }) => id === judged.id),
    ),
  );
  io.stdout.write(options.json ? `${JSON.stringify({ version: 1, cases }, null, 2)}\n` : terminalText(replayText(cases)));
  io.end(cases.every(({ outcome }) => outcome === 'fixed') ? 0 : 1);
}
