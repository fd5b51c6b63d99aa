import { countBy, maxBy } from 'es-toolkit';
import type { ClusterAndFilter } from './series.js';

export interface KnownAddress {
  /** The id of the cluster that has had this address. */
  readonly cluster: string;
  readonly address: string;
}

/**
 * Returns the id of a run's cluster. The name alone is not enough, because several clusters may share a name. The addresses may also change
 * as nodes are added or moved. So among the known clusters with this name, the cluster with the most matching addresses is chosen.
 * If no address matches, the cluster is new. Its id is its name, or `NAME at FIRST_ADDRESS` if the name is already an id.
 *
 * @param known the addresses of all clusters with this name
 */
export function clusterIdOf({ name, addresses }: Pick<ClusterAndFilter, 'name' | 'addresses'>, known: readonly KnownAddress[]): string {
  const [first] = addresses;
  if (first === undefined) return name;
  const commonAddressCounts = countBy(
    known.filter(({ address }) => addresses.includes(address)),
    ({ cluster }) => cluster,
  );
  const [likeliest] = maxBy(Object.entries(commonAddressCounts), ([, count]) => count) ?? [];
  if (likeliest !== undefined) return likeliest;
  return known.some(({ cluster }) => cluster === name) ? `${name} at ${first}` : name;
}
