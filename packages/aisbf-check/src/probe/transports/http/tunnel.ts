import { type LookupFunction, Socket } from 'node:net';
import { buildConnector, Client } from 'undici';
import type { Limits, ProxyServer } from '../../../cluster-file/cluster.js';
import { brokenTunnel, ProxyError, refusedTunnel, unreachableProxy } from './proxy-error.js';
import { proxyHeaders } from './proxy-route.js';
import { sentServerName } from './server-name.js';

/** Of an answer to CONNECT. */
const MAX_HEADER_BYTES = 16 * 1024;

export interface TunnelOptions {
  readonly limits: Pick<Limits, 'connectTimeoutMs' | 'headersTimeoutMs'>;
  readonly lookup: LookupFunction;
  /** Ends it early, with its reason. */
  readonly signal?: AbortSignal;
}

/** Connects to the proxy; what goes wrong on the way to it is told as such. */
export function proxyConnector(
  proxy: ProxyServer,
  target: string,
  { limits, lookup }: Pick<TunnelOptions, 'limits' | 'lookup'>,
): buildConnector.connector {
  const connector = buildConnector({ timeout: limits.connectTimeoutMs, lookup });
  // The certificate of an https proxy is for its own name, not for that in the Host header.
  const servername = sentServerName(new URL(proxy.url).hostname.replace(/^\[(.*)\]$/, '$1')) ?? '';
  return (options, callback) =>
    connector({ ...options, servername }, (...args) => {
      const [error, socket] = args;
      if (error === null) callback(null, socket);
      else callback(unreachableProxy(proxy, target, error), null);
    });
}

const portOf = ({ port, protocol }: URL): string => port || (protocol === 'https:' ? '443' : '80');

/**
 * A connection to the host and port of `url` that the proxy made for us. Whoever asks for it closes it.
 * @throws {ProxyError} where there is none, or the signal's reason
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
    const { statusCode, socket } = await client.connect(signal === undefined ? request : { ...request, signal });
    // Whoever reads from it hears of its end; until then nobody does.
    socket.on('error', () => undefined);
    if (statusCode >= 200 && statusCode < 300 && socket instanceof Socket) return socket;
    socket.destroy();
    throw refusedTunnel(proxy, target, statusCode);
  } catch (thrown) {
    await client.destroy();
    if (signal?.aborted) throw signal.reason;
    throw thrown instanceof ProxyError ? thrown : brokenTunnel(proxy, target, thrown);
  }
}
