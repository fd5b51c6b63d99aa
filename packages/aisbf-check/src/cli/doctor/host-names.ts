import { isIP } from 'node:net';
import type { Cluster, ClusterNode } from '../../cluster-file/cluster.js';
import { proxyFor } from '../../cluster-file/proxy-for.js';
import { type Resolution, resolveName } from '../../probe/transports/http/resolve.js';
import type { Complaint } from './complaint.js';

/** An HTTP target from the cluster file: a node, the balancer or a neighbouring environment. */
interface NamedHost {
  readonly title: string;
  readonly url: string;
  /** True if the host name must resolve to a single machine. */
  readonly isSingleMachine: boolean;
}

/** Skips targets behind a proxy, because the proxy resolves their names and may get other results than this machine. */
const directHostsOf = (cluster: Cluster): readonly NamedHost[] =>
  allHostsOf(cluster).filter(({ url }) => proxyFor(url, cluster.proxy) === undefined);

const allHostsOf = (cluster: Cluster): readonly NamedHost[] => [
  ...cluster.nodes
    .filter(({ drain }) => drain === undefined)
    .map(({ id, url }) => ({ title: `name of ${id}`, url, isSingleMachine: true })),
  ...(cluster.entry === undefined ? [] : [{ title: 'name of the balancer', url: cluster.entry.url, isSingleMachine: false }]),
  ...cluster.neighbours.flatMap(({ name, probe }) =>
    probe === undefined ? [] : [{ title: `name of neighbour ${name}`, url: probe.url, isSingleMachine: true }],
  ),
];

/** Returns the host of a URL without the brackets of an IPv6 address, which a resolver does not accept. */
export const hostOf = (url: string): string => new URL(url).hostname.replace(/^\[(.*)\]$/, '$1');

export type Resolutions = ReadonlyMap<string, readonly Resolution[]>;

/** Each name is resolved several times, to detect one whose addresses change between lookups. */
const LOOKUPS_PER_NAME = 3;

/** Resolves every host name in the cluster file several times in a row. */
export async function resolveHostNames(cluster: Cluster): Promise<Resolutions> {
  const names = [...new Set(directHostsOf(cluster).map(({ url }) => hostOf(url)))];
  const found = await Promise.all(
    names.map(async (name) => {
      const resolutions: Resolution[] = [];
      for (let lookup = 0; lookup < (isIP(name) === 0 ? LOOKUPS_PER_NAME : 1); lookup += 1) resolutions.push(await resolveName(name));
      return [name, resolutions] as const;
    }),
  );
  return new Map(found);
}

const isVersion4 = (address: string): boolean => isIP(address) === 4;

/** One IPv4 and one IPv6 address count as one machine. Two addresses of the same family may be two machines. */
const isSeveralMachines = (addresses: readonly string[]): boolean =>
  addresses.filter(isVersion4).length > 1 || addresses.filter((address) => !isVersion4(address)).length > 1;

function nameComplaint({ title, url, isSingleMachine }: NamedHost, resolutions: readonly Resolution[]): readonly Complaint[] {
  const name = hostOf(url);
  if (isIP(name) !== 0) return [];
  const failedLookup = resolutions.find(({ addresses }) => addresses.length === 0);
  if (failedLookup !== undefined)
    return [{ title, state: 'problem', detail: `${name} does not resolve (${failedLookup.problem ?? 'no address'})` }];
  const addressSets = [...new Set(resolutions.map(({ addresses }) => addresses.join(', ')))];
  const slowestMs = Math.max(...resolutions.map(({ ms }) => ms));
  if (addressSets.length > 1)
    return [
      {
        title,
        state: isSingleMachine ? 'problem' : 'note',
        detail: `${name} resolves to different addresses each time: ${addressSets.join('; ')}`,
      },
    ];
  const isAmbiguous = isSingleMachine && isSeveralMachines(resolutions[0]?.addresses ?? []);
  const detail = `${name} resolves to ${addressSets.join('')} (${slowestMs} ms at most)`;
  return [
    { title, state: isAmbiguous ? 'problem' : 'ok', detail: isAmbiguous ? `${detail}; probes of one node may reach several` : detail },
  ];
}

/** Returns a line of `doctor` for each host name, with the addresses that it resolves to. */
export const nameComplaints = (cluster: Cluster, found: Resolutions): readonly Complaint[] =>
  directHostsOf(cluster).flatMap((host) => nameComplaint(host, found.get(hostOf(host.url)) ?? []));

/** Returns a key for each endpoint of a node: its IP address and port, plus the path, Host header and SNI that a shared proxy routes by. */
function endpointsOf({ url, host, tls }: ClusterNode, found: Resolutions): readonly string[] {
  const { protocol, port, pathname } = new URL(url);
  const addresses = found.get(hostOf(url))?.flatMap((one) => one.addresses) ?? [];
  const routing = [port === '' ? (protocol === 'https:' ? '443' : '80') : port, pathname, host ?? '', tls?.serverName ?? ''];
  // A name that does not resolve is compared as text.
  return (addresses.length === 0 ? [hostOf(url)] : addresses).map((address) => JSON.stringify([address, ...routing]));
}

/** Reports nodes that are declared twice under different names. Comparing such nodes with each other would always pass. */
export function sameNodeComplaints({ nodes }: Cluster, found: Resolutions): readonly Complaint[] {
  return nodes.flatMap((node, index): readonly Complaint[] => {
    const endpoints = endpointsOf(node, found);
    const duplicate = nodes.slice(0, index).find((other) => endpointsOf(other, found).some((endpoint) => endpoints.includes(endpoint)));
    if (duplicate === undefined) return [];
    return [{ title: `address of ${node.id}`, state: 'problem', detail: `is that of ${duplicate.id}: they are one node, declared twice` }];
  });
}
