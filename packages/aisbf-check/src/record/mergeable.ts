import { omit } from 'es-toolkit';
import { hostOf } from '../cluster-file/dns-names.js';
import { withoutDigests } from '../model/redacted.js';
import type { RunRecord } from './events.js';
import { RecordError } from './record-error.js';

const cannotMerge = (why: string, advice: string): RecordError => new RecordError(`Failed to merge the records: ${why}. Please ${advice}.`);

export function describeRecord({ path, started: { shard, vantage, at } }: RunRecord): string {
  if (path !== undefined) return path;
  const labels: string[] = [];
  if (shard !== undefined) labels.push(`shard ${shard.index} of ${shard.of}`);
  if (vantage !== undefined) labels.push(vantage);
  return labels.length === 0 ? `the run of ${at}` : labels.join(' from ');
}

function differenceOf({ started: a, planned: plannedA }: RunRecord, { started: b, planned: plannedB }: RunRecord): string | undefined {
  if (a.tool !== b.tool) return `aisbf-check ${a.tool} made one and ${b.tool} the other`;
  if (a.shard?.run !== b.shard?.run) return 'their seeds differ, so they come from different runs';
  if (a.shard?.of !== b.shard?.of) return `one run has ${a.shard?.of} shards and the other ${b.shard?.of}`;
  if (JSON.stringify(a.checks) !== JSON.stringify(b.checks)) return 'their checks differ';
  if (JSON.stringify(a.selection) !== JSON.stringify(b.selection)) return 'they select different tests';
  // The number of test cases depends on the contract.
  const [totalA, totalB] = [plannedA?.share?.of, plannedB?.share?.of];
  if (totalA !== undefined && totalB !== undefined && totalA !== totalB)
    return `one run has ${totalA} tests and the other ${totalB}, perhaps because they detected different contracts`;
  // The path of the cluster file may differ between machines.
  const [clusterA, clusterB] = [a.cluster, b.cluster].map(
    (cluster): Readonly<Record<string, unknown>> => omit(cluster, ['file', 'pathDigest']),
  );
  const keys = new Set([...Object.keys(clusterA ?? {}), ...Object.keys(clusterB ?? {})]);
  // Each process gives the secret in a spec another digest.
  const textOf = (value: unknown): string => withoutDigests(JSON.stringify([value]));
  const differingKeys = [...keys].filter((key) => textOf(clusterA?.[key]) !== textOf(clusterB?.[key]));
  return differingKeys.length === 0 ? undefined : `their cluster files differ in ${differingKeys.join(', ')}`;
}

/** The nodes of a DNS name are named by their position, so equal ids are the same nodes only if the addresses are equal. */
function assertSameAddresses(first: RunRecord, other: RunRecord): void {
  for (const { id, url, addresses = [] } of first.started.cluster.dns ?? []) {
    const otherAddresses = other.started.cluster.dns?.find((name) => name.id === id)?.addresses ?? addresses;
    const [here, there] = [addresses, otherAddresses].map((list) => list.join(', ') || 'no address');
    if (here !== there)
      throw cannotMerge(
        `${hostOf(url)} had ${here} in ${describeRecord(first)}, but ${there} in ${describeRecord(other)}`,
        'run all parts again when the rollout is over (gate --wait 5m)',
      );
  }
}

/** @throws {RecordError} unless the records are different shards of one run */
export function assertShardsOfOneRun(records: readonly RunRecord[]): void {
  const [first, ...others] = records;
  const recordsByShardIndex = new Map<number, RunRecord>();
  for (const record of records) {
    const { shard } = record.started;
    if (shard === undefined)
      throw cannotMerge(
        `${describeRecord(record)} is not a shard`,
        'name the shards of one run (--shard 1/3, 2/3, 3/3), or runs from different locations (--vantage NAME)',
      );
    const duplicate = recordsByShardIndex.get(shard.index);
    if (duplicate !== undefined)
      throw cannotMerge(
        `${describeRecord(duplicate)} and ${describeRecord(record)} are both shard ${shard.index} of ${shard.of}`,
        'name each shard once',
      );
    recordsByShardIndex.set(shard.index, record);
  }
  if (first === undefined) return;
  for (const other of others) {
    assertSameAddresses(first, other);
    const difference = differenceOf(first, other);
    if (difference !== undefined)
      throw cannotMerge(
        `${describeRecord(first)} and ${describeRecord(other)} do not belong together: ${difference}`,
        'run all shards with the same version, cluster file, options and --seed',
      );
  }
}

/** @throws {RecordError} unless every record names its vantage point, the location that sent its probes */
export function assertVantagesNamed(records: readonly RunRecord[]): void {
  const nameless = records.find(({ started }) => started.vantage === undefined);
  if (nameless !== undefined)
    throw cannotMerge(`${describeRecord(nameless)} has no vantage point, unlike the others`, 'run it with --vantage NAME');
}

/** @throws {RecordError} unless all records have the same cluster, node ids and tool version. Addresses may differ between locations. */
export function assertSameCluster(records: readonly RunRecord[]): void {
  const clusterIdentity = ({ started: { cluster } }: RunRecord): string =>
    JSON.stringify([cluster.name, cluster.environment, cluster.nodes.map(({ id }) => id)]);
  const [first, ...others] = records;
  if (first === undefined) return;
  for (const other of others) {
    assertSameAddresses(first, other);
    if (clusterIdentity(first) !== clusterIdentity(other))
      throw cannotMerge(
        `${describeRecord(first)} and ${describeRecord(other)} come from different clusters`,
        'give cluster, environment and nodes the same names in the cluster files of all vantage points',
      );
    if (first.started.tool !== other.started.tool)
      throw cannotMerge(
        `aisbf-check ${first.started.tool} made ${describeRecord(first)} and ${other.started.tool} made ${describeRecord(other)}`,
        'use one version at all vantage points',
      );
  }
}
