import type { Cluster, ProxyServer } from './cluster.js';
import { proxyFor } from './proxy-for.js';

// The arguments need no shell quoting, and contain no real credentials.

const LOGIN_PLACEHOLDER = 'USER:PASSWORD';

/**
 * Returns the proxy arguments for curl, or none if the address is reached directly.
 * @param host a custom Host header. A proxy would replace that header in a plain HTTP request, so curl must use a tunnel.
 */
export function curlProxy(address: string, { proxy }: Cluster, host?: string): readonly string[] {
  const server = proxyFor(address, proxy);
  if (server === undefined) return [];
  const tunnel = host !== undefined && address.startsWith('http:') ? ['--proxytunnel'] : [];
  const login = server.login === undefined ? [] : ['--proxy-user', LOGIN_PLACEHOLDER];
  return ['--proxy', server.url, ...login, ...tunnel];
}

/** Returns the proxy arguments for `openssl s_client`, which connects to a proxy over plain HTTP. */
export function opensslProxy(address: string, { proxy }: Cluster): readonly string[] {
  const server = proxyFor(address, proxy);
  if (server === undefined) return [];
  const { hostname, port } = new URL(server.url);
  return ['-proxy', `${hostname}:${port === '' ? '80' : port}`];
}

/** A proxy from the cluster file needs none. */
export function proxyOption({ proxy }: Cluster): readonly string[] {
  const isSetInClusterFile = proxy?.by === 'file';
  if (proxy === undefined || isSetInClusterFile) return [];
  if (proxy.source === 'env') return ['--proxy', 'env'];
  const server = proxy.http ?? proxy.https;
  return server === undefined ? [] : ['--proxy', urlWithLoginPlaceholder(server)];
}

const urlWithLoginPlaceholder = ({ url, login }: ProxyServer): string =>
  login === undefined ? url : url.replace('://', `://${LOGIN_PLACEHOLDER}@`);
