import type { LookupFunction } from 'node:net';
import { buildConnector } from 'undici';
import type { Limits, ProxyServer } from '../../../cluster-file/cluster.js';
import { codesOf } from '../error-codes.js';
import type { HttpTarget } from './http-target.js';
import { tlsOptions } from './tls-options.js';
import { openTunnel, proxyConnector, type TunnelOptions } from './tunnel.js';

const OTHER_NAME = 'ERR_TLS_CERT_ALTNAME_INVALID';

/** Through a tunnel: TLS, where there is any, is between us and the place. */
export function throughTunnel(
  proxy: ProxyServer,
  url: URL,
  way: TunnelOptions,
  direct: buildConnector.connector,
): buildConnector.connector {
  return (options, callback) => {
    openTunnel(proxy, url, way).then(
      (socket) => (url.protocol === 'https:' ? direct({ ...options, httpSocket: socket }, callback) : callback(null, socket)),
      (error: Error) => callback(error, null),
    );
  };
}

/**
 * Where a certificate is for another name, undici ends only the first requests that wait for the connection, and forgets the others (7.30, `connect` in
 * lib/dispatcher/client.js). It does so by the code of the error, so that is told as the cause.
 */
const endingAll =
  (connector: buildConnector.connector): buildConnector.connector =>
  (options, callback) =>
    connector(options, (...[error, socket]) => {
      if (error === null) callback(null, socket);
      else callback(codesOf(error)[0] === OTHER_NAME ? new Error(error.message, { cause: error }) : error, null);
    });

/** How connections to a place are made: directly, or by way of its proxy. @throws where a file of its TLS settings cannot be read */
export async function connectorTo(place: HttpTarget, limits: Limits, lookup: LookupFunction): Promise<buildConnector.connector> {
  const { route, tls } = place;
  if (route?.kind === 'forward') return proxyConnector(route.proxy, place.origin, { limits, lookup });
  const direct = buildConnector({ timeout: limits.connectTimeoutMs, lookup, ...(tls ? await tlsOptions(tls) : {}) });
  const connector = endingAll(route === undefined ? direct : throughTunnel(route.proxy, place.url, { limits, lookup }, direct));
  const serverName = tls?.serverName;
  // The declared name wins over the one that undici takes from the Host header.
  return serverName === undefined ? connector : (options, callback) => connector({ ...options, servername: serverName }, callback);
}
