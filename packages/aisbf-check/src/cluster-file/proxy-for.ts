import type { Cluster, ProxyServer, ProxySetting } from './cluster.js';
import { isLoopback, matchesNoProxy } from './no-proxy.js';

/** Returns the proxy for a request to this address, or undefined if it goes directly. Loopback addresses never use a proxy. */
export function proxyFor(address: string, setting: ProxySetting | undefined): ProxyServer | undefined {
  if (setting === undefined || !URL.canParse(address)) return undefined;
  const url = new URL(address);
  if (isLoopback(url.hostname) || matchesNoProxy(url, setting.noProxy)) return undefined;
  return url.protocol === 'https:' ? setting.https : setting.http;
}

/**
 * Whether requests to this address are forwarded by a proxy, which then manages the connections, and not tunnelled through it.
 * @param host a custom Host header; a forwarding proxy must replace that header (RFC 9112, 3.2.2), so it needs a tunnel
 */
export const isForwarded = (address: string, host: string | undefined, setting: ProxySetting | undefined): boolean =>
  host === undefined && proxyFor(address, setting) !== undefined && new URL(address).protocol === 'http:';

/** A target of HTTP probes with the URL of its proxy, without credentials. `proxy` is undefined if the target is reached directly. */
export interface ProxyUse {
  /** The name of the target, such as `aisbf-1`, `balancer` or `neighbour:staging`. */
  readonly place: string;
  readonly proxy: string | undefined;
}

/** Lists the proxy of each target in the cluster. Drained nodes are skipped, because they are not probed. */
export function proxyUses({ nodes, entry, neighbours, proxy }: Cluster): readonly ProxyUse[] {
  const use = (place: string, url: string): ProxyUse => ({ place, proxy: proxyFor(url, proxy)?.url });
  return [
    ...nodes.filter(({ drain }) => drain === undefined).map(({ id, url }) => use(id, url)),
    ...(entry === undefined ? [] : [use('balancer', entry.url)]),
    ...neighbours.flatMap(({ name, probe }) => (probe === undefined ? [] : [use(`neighbour:${name}`, probe.url)])),
  ];
}
