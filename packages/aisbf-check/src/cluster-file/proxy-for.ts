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
 * Whether a proxy forwards the requests to this address, as opposed to tunnelling them. A forwarding proxy manages the connections itself.
 * @param host a custom Host header, if any; a forwarding proxy would replace it (RFC 9112, 3.2.2), so such requests are tunnelled
 */
export const isForwarded = (address: string, host: string | undefined, setting: ProxySetting | undefined): boolean =>
  host === undefined && proxyFor(address, setting) !== undefined && new URL(address).protocol === 'http:';

/** A target of HTTP probes with the URL of its proxy, without credentials. `proxy` is undefined if the target is reached directly. */
export interface ProxyUse {
  /** The name of the target, such as `aisbf-1`, `balancer` or `neighbour:staging`. */
  readonly place: string;
  readonly proxy: string | undefined;
}

export function proxyUses({ nodes, entry, neighbours, proxy }: Cluster): readonly ProxyUse[] {
  const proxyUse = (targetName: string, url: string): ProxyUse => ({ place: targetName, proxy: proxyFor(url, proxy)?.url });
  const probedNodes = nodes.filter(({ drain }) => drain === undefined);
  return [
    ...probedNodes.map(({ id, url }) => proxyUse(id, url)),
    ...(entry === undefined ? [] : [proxyUse('balancer', entry.url)]),
    ...neighbours.flatMap(({ name, probe }) => (probe === undefined ? [] : [proxyUse(`neighbour:${name}`, probe.url)])),
  ];
}
