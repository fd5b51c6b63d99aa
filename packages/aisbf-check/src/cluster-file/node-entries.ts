import type { Cluster, ClusterNode, DnsName } from './cluster.js';

/** An item of `nodes`, which has either `url` or `dns`. */
export interface NodeEntry extends Omit<ClusterNode, 'url'>, Pick<DnsName, 'count'> {
  readonly url?: string;
}

/** No valid entry lacks both keys. */
export const urlOfEntry = ({ url, dns }: NodeEntry): string => url ?? dns ?? '';

export function splitNodeEntries(entries: readonly NodeEntry[]): Pick<Cluster, 'nodes' | 'dns'> {
  const nodes = entries.filter((entry): entry is ClusterNode => entry.url !== undefined);
  const dns = entries.flatMap(({ dns: url, ...keys }): readonly DnsName[] => (url === undefined ? [] : [{ ...keys, url }]));
  return dns.length === 0 ? { nodes } : { nodes, dns };
}
