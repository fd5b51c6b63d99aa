import { isIPv6 } from 'node:net';
import type { Cluster, Route } from '../../cluster-file/cluster.js';
import { hostOf, urlAt } from '../../cluster-file/dns-names.js';
import { CLUSTER_FIELDS, ROUTE_EXPECT_FIELDS } from '../../privacy/fields/cluster.js';
import { forExport, inOrderOf } from '../../privacy/fields/rules.js';
import { mapTexts, textsIn } from '../../privacy/map-texts.js';
import type { WordFilter } from './word-filter.js';

/** The values of these keys of the cluster file, at any depth, are ids or come from a fixed set. They bypass the word filter. */
const UNFILTERED_KEYS = new Set([
  ...['id', 'dns', 'name', 'environment', 'contract', 'release', 'kind', 'username', 'scope', 'role', 'upstream', 'upstreamHeader'],
  ...['model', 'identities', 'schema', 'finding', 'culprits', 'require', 'allow', 'as', 'request', 'project', 'sql', 'expect', 'counted'],
  ...['by', 'source', 'cachePrefix', 'responsePrefix', 'node', 'topic', 'field'],
]);

/** The values of these keys are host names, which are private even if they consist of allowed words. */
const HOST_KEYS = new Set(['host', 'serverName']);

const exportedRoute = (route: Route): Route => ({
  ...route,
  expect: inOrderOf(route.expect, forExport(route.expect, ROUTE_EXPECT_FIELDS)),
});

/** Returns the fields of a cluster that an export may hold, as plain JSON. A secret is serialised as its name, not its value. */
function exportedFields(cluster: Cluster): unknown {
  // Accepted differences between nodes decide results. The others describe another cluster, which is no part of the export.
  const betweenNodes = cluster.acceptedDifferences?.filter(({ node }) => node !== undefined) ?? [];
  // `withoutSpecTexts` has already removed the texts of specs from these.
  const { specs, shortForms, unscripted, waivers } = cluster;
  const exported = forExport(cluster, CLUSTER_FIELDS, {
    specs,
    shortForms,
    unscripted,
    waivers,
    routes: cluster.routes.map(exportedRoute),
    acceptedDifferences: betweenNodes.length > 0 ? betweenNodes : undefined,
  });
  return JSON.parse(JSON.stringify(inOrderOf(cluster, exported)));
}

/** Returns the texts of a cluster that an export keeps unchanged, such as `aisbf-3` and `rotation/quick`. */
export const keptClusterValues = (cluster: Cluster): readonly string[] => textsIn(exportedFields(cluster), UNFILTERED_KEYS);

/**
 * A DNS name of the cluster file has one node for each of its addresses. Each address gets the same placeholder as the URL of its node.
 * @example If the node `http://10.0.0.3:8080` becomes `http://x1.invalid`, the address `10.0.0.3` becomes `x1.invalid`.
 */
export function filteredAddresses({ dns }: Cluster, dnsId: string, addresses: readonly string[], filter: WordFilter): readonly string[] {
  const url = dns?.find(({ id }) => id === dnsId)?.url;
  if (url === undefined) return addresses.map(filter.whole);
  const nodeUrls = addresses.map((address) => urlAt(url, address));
  return nodeUrls.map(filter.text).map(hostOf);
}

function withFilteredAddresses(cluster: Cluster, filter: WordFilter): Cluster {
  if (cluster.dns === undefined) return cluster;
  const dns = cluster.dns.map((name) => ({ ...name, addresses: filteredAddresses(cluster, name.id, name.addresses ?? [], filter) }));
  return { ...cluster, dns };
}

/**
 * Returns the cluster for an export. Ids stay, and addresses and unknown words become placeholders.
 * @example The node `{ id: 'aisbf-3', url: 'http://10.0.0.3:8080' }` becomes `{ id: 'aisbf-3', url: 'http://x1.invalid' }`.
 */
export function filteredCluster(cluster: Cluster, filter: WordFilter): unknown {
  return mapTexts(exportedFields(withFilteredAddresses(cluster, filter)), (text, key) => {
    const isAlreadyFiltered = key === 'addresses';
    if (UNFILTERED_KEYS.has(key) || isAlreadyFiltered) return text;
    // The filter would read the groups of an IPv6 address as separate words, and keep those that are short numbers.
    const isAddress = HOST_KEYS.has(key) || isIPv6(text);
    return isAddress ? filter.whole(text) : filter.text(text);
  });
}
