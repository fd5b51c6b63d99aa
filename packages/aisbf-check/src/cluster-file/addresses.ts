import type { ClusterNode } from './cluster.js';

/** Normalises a URL to `host:port/path` for comparison. It ignores the case of the host, the protocol and a trailing slash. */
export function normalizedAddress(url: string): string {
  try {
    const { protocol, hostname, port, pathname } = new URL(url);
    return `${hostname}:${port || (protocol === 'https:' ? '443' : '80')}${pathname.replace(/\/+$/, '')}`;
  } catch {
    return url;
  }
}

interface DeclaredAddress {
  readonly url: string;
  /** The Host header to send instead of the host in `url`. */
  readonly host?: string;
}

/** The fields of a cluster file that identify the cluster. */
export interface ClusterPlaces {
  readonly name: string;
  /** The load balancer. */
  readonly entry?: DeclaredAddress;
  readonly nodes: readonly (DeclaredAddress & Pick<ClusterNode, 'id' | 'dns'>)[];
  readonly dns?: readonly DeclaredAddress[];
}

/** Appends the Host header to the address, because several nodes may share one address and differ only in that header. */
export const addressWithHost = ({ url, host }: DeclaredAddress): string =>
  host === undefined ? normalizedAddress(url) : `${normalizedAddress(url)} (${host})`;

/** False for a placeholder. `aisbf-check export` anonymises a run record by replacing every host with a name that ends in `.invalid`. */
const isRealAddress = (address: string): boolean => !/^[^/]*\.invalid:/.test(address);

/**
 * Returns the addresses of the balancer and the nodes, the balancer first. A DNS name stands for its nodes, whose addresses change with each
 * rollout. The list is empty for an anonymised run record.
 */
export function addressesOf({ entry, nodes, dns = [] }: Omit<ClusterPlaces, 'name'>): readonly string[] {
  const targets: readonly DeclaredAddress[] = [
    ...(entry === undefined ? [] : [entry]),
    ...nodes.filter((node) => node.dns === undefined),
    ...dns,
  ];
  const distinctAddresses = new Set(targets.map(addressWithHost));
  return [...distinctAddresses].filter(isRealAddress);
}

/**
 * Whether two cluster files describe the same cluster. One shared address is enough, because nodes are added and moved, and names are not
 * unique. If either has no addresses, the names of the cluster and its nodes decide.
 */
export function isSameCluster(first: ClusterPlaces, second: ClusterPlaces): boolean {
  const [firstAddresses, secondAddresses] = [addressesOf(first), addressesOf(second)];
  if (firstAddresses.length > 0 && secondAddresses.length > 0) return firstAddresses.some((address) => secondAddresses.includes(address));
  return first.name === second.name && first.nodes.some(({ id }) => second.nodes.some((node) => node.id === id));
}
