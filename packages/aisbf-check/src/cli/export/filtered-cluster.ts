import { isIPv6 } from 'node:net';
import { omit } from 'es-toolkit';
import type { Cluster, Route, Waiver } from '../../cluster-file/cluster.js';
import { hostOf, urlAt } from '../../cluster-file/dns-names.js';
import { CLUSTER_FIELDS, ROUTE_EXPECT_FIELDS } from '../../privacy/fields/cluster.js';
import { forExport, inOrderOf } from '../../privacy/fields/rules.js';
import { mapTexts, textsIn } from '../../privacy/map-texts.js';
import type { WordFilter } from './word-filter.js';

/** The values of these keys of the cluster file, at any depth, are ids or come from a fixed set. They bypass the word filter. */
const UNFILTERED_KEYS = new Set([
  ...['id', 'dns', 'name', 'environment', 'contract', 'release', 'kind', 'username', 'scope', 'role', 'upstreamHeader'],
  ...['model', 'identities', 'schema', 'finding', 'require', 'allow', 'as', 'expect', 'counted', 'accepted'],
  ...['by', 'source', 'cachePrefix', 'responsePrefix', 'node', 'topic'],
]);

/** The values of these keys are host names, files and free texts, which are private even if they consist of allowed words. */
const PRIVATE_KEYS = new Set(['host', 'serverName', 'noProxy', 'ca', 'cert', 'key', 'reason', 'link', 'prompt', 'content']);

const exportedRoute = (route: Route): Route => ({
  ...route,
  expect: inOrderOf(route.expect, forExport(route.expect, ROUTE_EXPECT_FIELDS)),
});

/** Returns the fields of a cluster that an export may hold, as plain JSON. A secret is serialised as its name, not its value. */
function exportedFields(cluster: Cluster): unknown {
  // Accepted differences between nodes decide results. The others describe another cluster, which is no part of the export.
  const betweenNodes = cluster.acceptedDifferences?.filter(({ node }) => node !== undefined) ?? [];
  // `withoutSpecTexts` has already removed the texts of specs from these.
  const { specs, shortForms, unscripted, consistency, waivers } = cluster;
  const exported = forExport(cluster, CLUSTER_FIELDS, {
    entry: cluster.entry && omit(cluster.entry, ['headers', 'headerSecrets']),
    // The options name the user's files.
    lab: cluster.lab && { options: {} },
    specs,
    shortForms,
    unscripted,
    consistency,
    waivers,
    routes: cluster.routes.map(exportedRoute),
    acceptedDifferences: betweenNodes.length > 0 ? betweenNodes : undefined,
  });
  return JSON.parse(JSON.stringify(inOrderOf(cluster, exported)));
}

/** Returns the texts of a cluster that an export keeps unchanged, such as `aisbf-3` and `rotation/quick`. */
export const keptClusterValues = (cluster: Cluster): readonly string[] =>
  textsIn(exportedFields({ ...cluster, acceptedDifferences: [] }), UNFILTERED_KEYS);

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

/** A waiver may name a node of a DNS name by its address, which an export lacks. */
function withIdsForAddresses(waiver: Waiver, { nodes }: Cluster): Waiver {
  const nodeAt = (suspect: string) => nodes.find(({ dns, url }) => dns !== undefined && hostOf(url) === suspect.replace(/^node:/, ''));
  return { ...waiver, culprits: waiver.culprits.map((suspect) => nodeAt(suspect)?.id ?? suspect) };
}

/** Filters the values whose key does not tell how to treat them. */
function withFilteredNames(cluster: Cluster, filter: WordFilter): Cluster {
  const dns = cluster.dns?.map((name) => ({ ...name, addresses: filteredAddresses(cluster, name.id, name.addresses ?? [], filter) }));
  const accepted = cluster.acceptedDifferences ?? [];
  return {
    ...cluster,
    ...(dns && { dns }),
    waivers: cluster.waivers.map((waiver) => withIdsForAddresses(waiver, cluster)),
    acceptedDifferences: accepted.map((one) => ({ ...one, ...(one.name && { name: filter.text(one.name) }) })),
  };
}

/**
 * Returns the cluster for an export. Ids stay, and addresses and unknown words become placeholders.
 * @example The node `{ id: 'aisbf-3', url: 'http://10.0.0.3:8080' }` becomes `{ id: 'aisbf-3', url: 'http://x1.invalid' }`.
 */
export function filteredCluster(cluster: Cluster, filter: WordFilter): unknown {
  return mapTexts(exportedFields(withFilteredNames(cluster, filter)), (text, key) => {
    const isAlreadyFiltered = key === 'addresses';
    if (UNFILTERED_KEYS.has(key) || isAlreadyFiltered) return text;
    // The filter would read the groups of an IPv6 address as separate words, and keep those that are short numbers.
    const isPrivate = PRIVATE_KEYS.has(key) || isIPv6(text);
    return isPrivate ? filter.whole(text) : filter.text(text);
  });
}
