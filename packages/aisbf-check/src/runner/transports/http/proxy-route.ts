import type { ProxyServer, ProxySetting } from '../../../cluster-file/cluster.js';
import { isForwarded, proxyFor } from '../../../cluster-file/proxy-for.js';

/**
 * How a target is reached through a proxy. With `tunnel` the proxy opens a connection (CONNECT) and cannot read the traffic. With `forward`
 * the proxy receives each request. Proxies expect forwarding for plain HTTP, and many allow CONNECT only to port 443.
 */
export interface ProxyRoute {
  readonly kind: 'tunnel' | 'forward';
  readonly proxy: ProxyServer;
}

/** Returns undefined for a direct connection. @param host the Host header to send */
export function proxyRouteTo(url: string, host: string | undefined, setting: ProxySetting | undefined): ProxyRoute | undefined {
  const proxy = proxyFor(url, setting);
  if (proxy === undefined) return undefined;
  return { kind: isForwarded(url, host, setting) ? 'forward' : 'tunnel', proxy };
}

export const proxyHeaders = ({ login }: ProxyServer): Readonly<Record<string, string>> =>
  login === undefined ? {} : { 'proxy-authorization': `Basic ${Buffer.from(login.reveal(), 'utf8').toString('base64')}` };

/** Returns the headers of a forwarded request. They bypass the proxy's cache, because a cached response says nothing about the target. */
export const forwardHeaders = (url: URL, proxy: ProxyServer): Readonly<Record<string, string>> => ({
  host: url.host,
  'cache-control': 'no-cache',
  ...proxyHeaders(proxy),
});
