import type { ProxyServer, ProxySetting } from '../../../cluster-file/cluster.js';
import { isForwarded, proxyFor } from '../../../cluster-file/proxy-for.js';

/**
 * How a place is reached through a proxy. `tunnel`: it connects us with the place (CONNECT) and sees nothing of what is said. `forward`: it
 * is handed each request, as proxies expect it of plain HTTP: many allow CONNECT to port 443 only.
 */
export interface Route {
  readonly kind: 'tunnel' | 'forward';
  readonly proxy: ProxyServer;
}

/** Undefined: directly. @param host the Host header to send */
export function routeTo(url: string, host: string | undefined, setting: ProxySetting | undefined): Route | undefined {
  const proxy = proxyFor(url, setting);
  if (proxy === undefined) return undefined;
  return { kind: isForwarded(url, host, setting) ? 'forward' : 'tunnel', proxy };
}

/** What the proxy itself is told; a login only where there is one. */
export const proxyHeaders = ({ login }: ProxyServer): Readonly<Record<string, string>> =>
  login === undefined ? {} : { 'proxy-authorization': `Basic ${Buffer.from(login.reveal(), 'utf8').toString('base64')}` };

/** Headers of a request that is handed to the proxy. An answer out of its cache would be nobody's. */
export const forwardHeaders = (url: URL, proxy: ProxyServer): Readonly<Record<string, string>> => ({
  host: url.host,
  'cache-control': 'no-cache',
  ...proxyHeaders(proxy),
});
