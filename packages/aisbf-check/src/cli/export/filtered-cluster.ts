import { isIPv6 } from 'node:net';
import { omit } from 'es-toolkit';
import type { Cluster } from '../../cluster-file/cluster.js';
import { hostOf, urlAt } from '../../cluster-file/dns-names.js';
import { mapTexts } from '../privacy/map-texts.js';
import type { WordFilter } from './word-filter.js';

/** An export keeps the values of these cluster file keys, because they are ids or come from a fixed set. */
const KEPT_KEYS = new Set([
  ...['id', 'dns', 'name', 'environment', 'contract', 'release', 'kind', 'username', 'scope', 'role', 'upstream', 'upstreamHeader'],
  ...['model', 'identities', 'schema', 'finding', 'culprits', 'require', 'allow', 'as', 'request', 'project', 'sql', 'expect', 'counted'],
  ...['by', 'source', 'cachePrefix', 'responsePrefix', 'node', 'topic', 'field'],
]);

/**
 * Converts the cluster to plain JSON, without its path and its differences to another cluster. Those between nodes decide results, and stay.
 * A secret is serialised as its name, not its value.
 */
function serialise(cluster: Cluster): unknown {
  const betweenNodes = cluster.acceptedDifferences?.filter(({ node }) => node !== undefined) ?? [];
  return JSON.parse(
    JSON.stringify({ ...omit(cluster, ['file']), acceptedDifferences: betweenNodes.length > 0 ? betweenNodes : undefined }),
  );
}

export function keptClusterValues(cluster: Cluster): readonly string[] {
  const keptValues: string[] = [];
  // `mapTexts` is used only to visit every string.
  mapTexts(serialise(cluster), (text, key) => {
    if (KEPT_KEYS.has(key)) keptValues.push(text);
    return text;
  });
  return keptValues;
}

/** Gives the addresses of a DNS name the placeholders that the URLs of its nodes get. */
export function filteredAddresses({ dns }: Cluster, id: string, addresses: readonly string[], filter: WordFilter): readonly string[] {
  const url = dns?.find((name) => name.id === id)?.url;
  return addresses.map((address) => (url === undefined ? filter.whole(address) : hostOf(filter.text(urlAt(url, address)))));
}

export function filteredCluster(cluster: Cluster, filter: WordFilter): unknown {
  const dns = cluster.dns?.map((name) => ({ ...name, addresses: filteredAddresses(cluster, name.id, name.addresses ?? [], filter) }));
  return mapTexts(serialise(dns === undefined ? cluster : { ...cluster, dns }), (text, key) => {
    if (KEPT_KEYS.has(key) || key === 'addresses') return text;
    return isIPv6(text) || key === 'host' || key === 'serverName' ? filter.whole(text) : filter.text(text);
  });
}
