import type { Cluster, ProxyServer } from './cluster.js';
import { proxyFor } from './proxy-for.js';

// These functions return the proxy arguments for shell commands that reports suggest. They need no quoting, and contain no real credentials.

const LOGIN_PLACEHOLDER = 'USER:PASSWORD';

/** Returns the proxy arguments for curl, or none if the address is reached directly. */
export function curlProxy(address: string, { proxy }: Cluster, host?: string): readonly string[] {
  const server = proxyFor(address, proxy);
  if (server === undefined) return [];
  const tunnel = host !== undefined && address.startsWith('http:') ? ['--proxytunnel'] : [];
  return ['--proxy', server.url, ...(server.login === undefined ? [] : ['--proxy-user', LOGIN_PLACEHOLDER]), ...tunnel];
}

/** Returns the proxy arguments for `openssl s_client`, which connects to a proxy over plain HTTP. */
export function opensslProxy(address: string, { proxy }: Cluster): readonly string[] {
  const server = proxyFor(address, proxy);
  if (server === undefined) return [];
  const { hostname, port } = new URL(server.url);
  return ['-proxy', `${hostname}:${port === '' ? '80' : port}`];
}

/** Returns the `--proxy` option for repeating an aisbf-check command. A proxy from the cluster file needs none. */
export function proxyOption({ proxy }: Cluster): readonly string[] {
  if (proxy === undefined || proxy.by === 'file') return [];
  if (proxy.source === 'env') return ['--proxy', 'env'];
  const server = proxy.http ?? proxy.https;
  return server === undefined ? [] : ['--proxy', withLogin(server)];
}

const withLogin = ({ url, login }: ProxyServer): string => (login === undefined ? url : url.replace('://', `://${LOGIN_PLACEHOLDER}@`));
