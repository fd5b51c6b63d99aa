import { connect, isIP, type Socket } from 'node:net';
import { type ConnectionOptions, checkServerIdentity } from 'node:tls';
import type { Tls } from '../../../cluster-file/cluster.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import { describeThrown } from '../error-codes.js';
import { sentServerName } from '../http/server-name.js';
import { type TlsFiles, tlsOptions } from '../http/tls-options.js';
import { TlsMismatch } from './store-outcome.js';

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** Extracts the host and port from a URL. An IPv6 address loses its brackets. */
export function addressOf(url: string, defaultPort: number): Address {
  const { hostname, port } = new URL(url);
  return { host: hostname.replace(/^\[(.*)\]$/, '$1'), port: port === '' ? defaultPort : Number(port) };
}

/** Reads the files of a store's TLS settings. @throws {TlsMismatch} if one cannot be read */
async function readTlsFiles(tls: Tls): Promise<TlsFiles> {
  try {
    return await tlsOptions(tls);
  } catch (cause) {
    throw new TlsMismatch(`a file of the TLS settings cannot be read: ${describeThrown(cause)}`, cause);
  }
}

/** Returns the TLS options for ioredis. An IP address is not sent as the server name (SNI), but the certificate must still match it. */
export async function redisTls(tls: Tls, { host }: Address): Promise<ConnectionOptions> {
  const name = tls.serverName ?? host;
  const sniName = sentServerName(name);
  return {
    ...(await readTlsFiles(tls)),
    ...omitUndefined({ servername: sniName }),
    checkServerIdentity: (_, certificate) => checkServerIdentity(name, certificate),
  };
}

export interface MysqlTls {
  readonly ssl: TlsFiles & { readonly rejectUnauthorized: true; readonly verifyIdentity: true };
  /** The name that the certificate must be for. */
  readonly host: string;
  readonly stream: () => Socket;
}

/**
 * Returns the TLS options for mysql2. mysql2 checks the certificate against its `host` option, so `host` is set to the expected name,
 * and `stream` opens the connection to the real address.
 */
export async function mysqlTls(tls: Tls, address: Address): Promise<MysqlTls> {
  const host = tls.serverName ?? address.host;
  return {
    ssl: { ...(await readTlsFiles(tls)), rejectUnauthorized: true, verifyIdentity: true },
    host,
    stream: () => {
      const socket = connect(address);
      // For an IP address, mysql2 passes no server name to Node. Node then checks the certificate against the socket's `_host`.
      const isIpAddress = isIP(host) !== 0;
      return isIpAddress ? Object.assign(socket, { _host: host }) : socket;
    },
  };
}
