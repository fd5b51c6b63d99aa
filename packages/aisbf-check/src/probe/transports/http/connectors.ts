import type { LookupFunction } from 'node:net';
import { buildConnector } from 'undici';
import type { Limits, ProxyServer } from '../../../cluster-file/cluster.js';
import { codesOf } from '../error-codes.js';
import type { HttpTarget } from './http-target.js';
import { tlsOptions } from './tls-options.js';
import { openTunnel, proxyConnector, type TunnelOptions } from './tunnel.js';

const WRONG_NAME_CODE = 'ERR_TLS_CERT_ALTNAME_INVALID';

/** Connects through a proxy's CONNECT tunnel. TLS, if used, runs end to end between this process and the target. */
export function throughTunnel(
  proxy: ProxyServer,
  url: URL,
  tunnelOptions: TunnelOptions,
  direct: buildConnector.connector,
): buildConnector.connector {
  return (options, callback) => {
    openTunnel(proxy, url, tunnelOptions).then(
      (socket) => (url.protocol === 'https:' ? direct({ ...options, httpSocket: socket }, callback) : callback(null, socket)),
      (error: Error) => callback(error, null),
    );
  };
}

/**
 * If a certificate has the wrong name, undici fails only the first requests that wait for the connection and forgets the others (7.30,
 * `connect` in lib/dispatcher/client.js). It recognises that error by its code, so this wrapper moves the code into the cause.
 */
const failingAllRequests =
  (connector: buildConnector.connector): buildConnector.connector =>
  (options, callback) =>
    connector(options, (...[error, socket]) => {
      if (error === null) callback(null, socket);
      else callback(codesOf(error)[0] === WRONG_NAME_CODE ? new Error(error.message, { cause: error }) : error, null);
    });

/** Returns the undici connector for a target, direct or through its proxy. @throws if a file of its TLS settings cannot be read */
export async function connectorTo(target: HttpTarget, limits: Limits, lookup: LookupFunction): Promise<buildConnector.connector> {
  const { route, tls } = target;
  if (route?.kind === 'forward') return proxyConnector(route.proxy, target.origin, { limits, lookup });
  const direct = buildConnector({ timeout: limits.connectTimeoutMs, lookup, ...(tls ? await tlsOptions(tls) : {}) });
  const connector = failingAllRequests(route === undefined ? direct : throughTunnel(route.proxy, target.url, { limits, lookup }, direct));
  const serverName = tls?.serverName;
  // The declared name wins over the one that undici takes from the Host header.
  return serverName === undefined ? connector : (options, callback) => connector({ ...options, servername: serverName }, callback);
}
