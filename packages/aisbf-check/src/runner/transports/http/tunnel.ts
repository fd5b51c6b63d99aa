import { type LookupFunction, Socket } from 'node:net';
import { buildConnector, Client } from 'undici';
import type { Limits, ProxyServer } from '../../../cluster-file/cluster.js';
import { brokenTunnel, ProxyError, refusedTunnel, unreachableProxy } from './proxy-error.js';
import { proxyHeaders } from './proxy-route.js';
import { sentServerName } from './server-name.js';

const MAX_HEADER_BYTES = 16 * 1024;

export interface TunnelOptions {
  readonly limits: Pick<Limits, 'connectTimeoutMs' | 'headersTimeoutMs'>;
  readonly lookup: LookupFunction;
  /** Aborts the attempt with the signal's reason. */
  readonly signal?: AbortSignal;
}

export function proxyConnector(
  proxy: ProxyServer,
  target: string,
  { limits, lookup }: Pick<TunnelOptions, 'limits' | 'lookup'>,
): buildConnector.connector {
  const connector = buildConnector({ allowH2: false, timeout: limits.connectTimeoutMs, lookup });
  const proxyHostWithoutIpv6Brackets = new URL(proxy.url).hostname.replace(/^\[(.*)\]$/, '$1');
  // An https proxy has a certificate for its own name, not for the name in the Host header. For an IP address no name is sent.
  const servername = sentServerName(proxyHostWithoutIpv6Brackets) ?? '';
  return (options, callback) =>
    connector({ ...options, servername }, (...args) => {
      const [error, socket] = args;
      if (error === null) callback(null, socket);
      else callback(unreachableProxy(proxy, target, error), null);
    });
}

const portOf = ({ port, protocol }: URL): string => port || (protocol === 'https:' ? '443' : '80');

/**
 * Opens a CONNECT tunnel through the proxy to the host and port of `url`. The caller must close the socket.
 * @throws {ProxyError} if the proxy opens no tunnel, or the signal's reason
 */
export async function openTunnel(proxy: ProxyServer, url: URL, options: TunnelOptions): Promise<Socket> {
  const { limits, signal } = options;
  const target = url.origin;
  const host = `${url.hostname}:${portOf(url)}`;
  const client = new Client(proxy.url, {
    connect: proxyConnector(proxy, target, options),
    maxHeaderSize: MAX_HEADER_BYTES,
    headersTimeout: limits.headersTimeoutMs,
  });
  try {
    const request = { origin: proxy.url, path: host, headers: { host, ...proxyHeaders(proxy) } };
    const { statusCode, headers, socket } = await client.connect(signal === undefined ? request : { ...request, signal });
    // Without a listener, an error before the caller reads from the socket would crash the process.
    socket.on('error', () => undefined);
    if (statusCode >= 200 && statusCode < 300 && socket instanceof Socket) return socket;
    socket.destroy();
    throw refusedTunnel(proxy, target, statusCode, { server: String(headers['server'] ?? '') });
  } catch (thrown) {
    await client.destroy();
    if (signal?.aborted) throw signal.reason;
    throw thrown instanceof ProxyError ? thrown : brokenTunnel(proxy, target, thrown);
  }
}
