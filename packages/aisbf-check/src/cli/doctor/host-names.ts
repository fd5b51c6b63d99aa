import { isIP } from 'node:net';
import type { Cluster, ClusterNode, DnsName } from '../../cluster-file/cluster.js';
import { answerLimitOf, hostOf, machinesAmong, shortageOf } from '../../cluster-file/dns-names.js';
import { proxyFor } from '../../cluster-file/proxy-for.js';
import { type Resolution, resolveName } from '../../runner/transports/http/resolve.js';
import type { Complaint } from './complaint.js';

interface NamedHost {
  readonly title: string;
  readonly url: string;
  readonly isSingleMachine: boolean;
  readonly isNode?: true;
}

function allHostsOf({ nodes, entry, neighbours }: Cluster): readonly NamedHost[] {
  const activeNodes = nodes.filter(({ drain, dns }) => drain === undefined && dns === undefined);
  const hosts: NamedHost[] = activeNodes.map(({ id, url }) => ({ title: `name of ${id}`, url, isSingleMachine: true, isNode: true }));
  if (entry !== undefined) hosts.push({ title: 'name of the balancer', url: entry.url, isSingleMachine: false });
  for (const { name, probe } of neighbours) {
    if (probe !== undefined) hosts.push({ title: `name of neighbour ${name}`, url: probe.url, isSingleMachine: true });
  }
  return hosts;
}

/** Skips targets behind a proxy, because the proxy resolves their names and may get other results than this machine. */
const directHostsOf = (cluster: Cluster): readonly NamedHost[] =>
  allHostsOf(cluster).filter(({ url }) => proxyFor(url, cluster.proxy) === undefined);

export type Resolutions = ReadonlyMap<string, readonly Resolution[]>;

const isIpAddress = (host: string): boolean => isIP(host) !== 0;

/** Each name is resolved several times, to detect one whose addresses change between lookups. */
const LOOKUPS_PER_NAME = 3;

export async function resolveHostNames(cluster: Cluster): Promise<Resolutions> {
  const names = [...new Set(directHostsOf(cluster).map(({ url }) => hostOf(url)))];
  const entries = await Promise.all(
    names.map(async (name) => {
      const resolutions: Resolution[] = [];
      const lookupCount = isIpAddress(name) ? 1 : LOOKUPS_PER_NAME;
      for (let lookup = 0; lookup < lookupCount; lookup += 1) resolutions.push(await resolveName(name));
      return [name, resolutions] as const;
    }),
  );
  return new Map(entries);
}

function nameComplaint({ title, url, isSingleMachine, isNode }: NamedHost, resolutions: readonly Resolution[]): readonly Complaint[] {
  const name = hostOf(url);
  if (isIpAddress(name)) return [];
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
  const count = machinesAmong(resolutions[0]?.addresses ?? []).length;
  const isAmbiguous = isSingleMachine && count > 1;
  const offer = isNode ? `. To test each address as a node, write { dns: ${JSON.stringify(url)}, count: ${count} } under nodes` : '';
  const detail = `${name} resolves to ${addressSets.join('')} (${slowestMs} ms at most)`;
  return [
    {
      title,
      state: isAmbiguous ? 'problem' : 'ok',
      detail: isAmbiguous ? `${detail}; probes of one node may reach several${offer}` : detail,
    },
  ];
}

function dnsComplaint(name: DnsName): Complaint {
  const { id, url, count, addresses = [] } = name;
  const title = `nodes of ${id}`;
  const shortage = shortageOf(name);
  const limit = answerLimitOf(name);
  if (shortage !== undefined) return { title, state: 'problem', detail: limit === undefined ? shortage : `${shortage}; ${limit}` };
  const detail = `${hostOf(url)} resolves to ${addresses.join(', ')}`;
  if (count !== undefined) return { title, state: 'ok', detail };
  if (limit !== undefined) return { title, state: 'note', detail: `${detail}; add count, because ${limit}` };
  return { title, state: 'note', detail: `${detail}; add count: ${addresses.length}, or a missing node goes unnoticed` };
}

export const hostNameComplaints = (cluster: Cluster, resolutionsByHost: Resolutions): readonly Complaint[] => [
  ...(cluster.dns ?? []).map(dnsComplaint),
  ...directHostsOf(cluster).flatMap((host) => nameComplaint(host, resolutionsByHost.get(hostOf(host.url)) ?? [])),
];

/** The key includes the port, path, Host header and TLS server name, because one reverse proxy may route to several nodes by any of these. */
function endpointsOf({ url, host, tls }: ClusterNode, resolutionsByHost: Resolutions): readonly string[] {
  const { protocol, port, pathname } = new URL(url);
  const addresses = resolutionsByHost.get(hostOf(url))?.flatMap((resolution) => resolution.addresses) ?? [];
  const defaultPort = protocol === 'https:' ? '443' : '80';
  const routing = [port || defaultPort, pathname, host ?? '', tls?.serverName ?? ''];
  // A name that does not resolve is compared as text.
  return (addresses.length === 0 ? [hostOf(url)] : addresses).map((address) => JSON.stringify([address, ...routing]));
}

/** Comparing a node with itself under another name would always pass. */
export function sameNodeComplaints({ nodes }: Cluster, resolutionsByHost: Resolutions): readonly Complaint[] {
  return nodes.flatMap((node, index): readonly Complaint[] => {
    const endpoints = endpointsOf(node, resolutionsByHost);
    const duplicate = nodes
      .slice(0, index)
      .find((other) => endpointsOf(other, resolutionsByHost).some((endpoint) => endpoints.includes(endpoint)));
    if (duplicate === undefined) return [];
    return [{ title: `address of ${node.id}`, state: 'problem', detail: `is that of ${duplicate.id}: they are one node, declared twice` }];
  });
}
