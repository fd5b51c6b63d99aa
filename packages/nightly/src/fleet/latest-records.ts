import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { addressesOf, readRecord, readStart } from 'aisbf-check/runs';
import { compact, orderBy } from 'es-toolkit';
import { areAllAddressesLocal } from '../history/is-local.js';

export interface StoredRun {
  readonly path: string;
  readonly name: string;
  readonly addresses: readonly string[];
  /** The start of the run, in ISO 8601. */
  readonly at: string;
  readonly isNarrowed: boolean;
  readonly isReplay: boolean;
  /** True if the run was split into parts (shards), and the record holds either one shard or all of them merged. */
  readonly isOfShards: boolean;
  readonly isOfLab: boolean;
}

/** Reads only the first line of a record, because a folder may hold a year of runs. Returns undefined if the file is not a run record. */
export async function storedRunAt(path: string): Promise<StoredRun | undefined> {
  const start = await readStart(path);
  if (start === undefined) return undefined;
  const { at, cluster, selection, replayOf, shard } = start;
  return {
    path,
    at,
    name: cluster.name,
    addresses: addressesOf(cluster),
    isNarrowed: selection !== undefined || start.quick === true,
    isReplay: replayOf !== undefined,
    isOfShards: shard !== undefined,
    isOfLab: cluster.lab !== undefined,
  };
}

export async function storedRunsIn(folder: string): Promise<readonly StoredRun[]> {
  const runs: (StoredRun | undefined)[] = [];
  for (const file of (await readdir(folder)).filter((one) => one.endsWith('.ndjson'))) runs.push(await storedRunAt(join(folder, file)));
  return compact(runs);
}

export const overlap = (left: readonly string[], right: readonly string[]): boolean => left.some((address) => right.includes(address));

/** Different clusters may have the same name. Given all runs under one name, latest first, this returns the runs of the intended cluster. */
function runsOfCluster(runs: readonly StoredRun[], addresses: readonly string[]): readonly StoredRun[] {
  const runsAtAddresses = runs.filter((run) => overlap(run.addresses, addresses));
  if (runsAtAddresses.length > 0) return runsAtAddresses;
  // A local cluster is probably a test lab, so remote clusters are preferred.
  const remoteRuns = runs.filter((run) => !areAllAddressesLocal(run.addresses));
  if (remoteRuns.length > 0 || addresses.length > 0) return remoteRuns;
  // All runs are local, and no address was given. The cluster of the oldest run had the name first, so it is chosen.
  const oldestAddresses = runs.at(-1)?.addresses ?? [];
  return runs.filter((run) => overlap(run.addresses, oldestAddresses));
}

/** Whether a run has tested the whole cluster. */
export async function isFullRun({ path, isNarrowed, isReplay, isOfShards }: StoredRun): Promise<boolean> {
  return !isNarrowed && !isReplay && (!isOfShards || (await readRecord(path)).merged !== undefined);
}

export const isOlderThan = ({ at }: StoredRun, since: Date): boolean => new Date(at) < since;

/**
 * Returns a cluster's latest unfiltered run that is not older than `since`, or else its latest run or shard. Replays are ignored.
 *
 * @param addresses the cluster's addresses; empty if they are unknown
 */
export async function latestRun(
  runs: readonly StoredRun[],
  name: string,
  addresses: readonly string[],
  since: Date,
): Promise<StoredRun | undefined> {
  const latestFirst = orderBy(
    runs.filter((run) => run.name === name),
    ['at'],
    ['desc'],
  );
  const candidates = runsOfCluster(latestFirst, addresses).filter(({ isReplay }) => !isReplay);
  for (const run of candidates) if (!isOlderThan(run, since) && (await isFullRun(run))) return run;
  return candidates[0];
}
