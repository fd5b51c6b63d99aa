import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { RECORDS_FOLDER } from 'aisbf-check/commands';
import { addressesOf, runsIn } from 'aisbf-check/runs';
import { clusterIdOf, type KnownAddress } from './cluster-id.js';
import { HISTORY_FILE, openHistory } from './open-history.js';
import type { ClusterAndFilter } from './series.js';

async function addressesInHistory(name: string, file: string): Promise<readonly KnownAddress[]> {
  if (!existsSync(file)) return [];
  using store = await openHistory(file);
  return store.knownAddresses(name);
}

/**
 * Returns the paths of the records in `reports` that the history counts as runs of a cluster, or would count once it has read them.
 * It works without the history too, which a full disk may keep from opening.
 */
export async function recordsOfCluster(subject: Pick<ClusterAndFilter, 'name' | 'addresses'>, cwd: string): Promise<ReadonlySet<string>> {
  const { name } = subject;
  const known = [...(await addressesInHistory(name, join(cwd, RECORDS_FOLDER, HISTORY_FILE)).catch(() => []))];
  const clusterByPath = new Map<string, string>();
  for (const { path, start } of (await runsIn(RECORDS_FOLDER, cwd)).toReversed()) {
    const addresses = addressesOf(start.cluster);
    if (start.cluster.name !== name || addresses.length === 0) continue;
    const cluster = clusterIdOf({ name, addresses }, known);
    clusterByPath.set(path, cluster);
    const newAddresses = addresses.filter((address) => !known.some((one) => one.cluster === cluster && one.address === address));
    known.push(...newAddresses.map((address) => ({ cluster, address })));
  }
  const ownCluster = clusterIdOf(subject, known);
  return new Set([...clusterByPath].filter(([, cluster]) => cluster === ownCluster).map(([path]) => path));
}
