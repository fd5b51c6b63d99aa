import { type ClientRequest, request as plainRequest, type RequestOptions } from 'node:http';
import { request as tlsRequest } from 'node:https';
import { isIP } from 'node:net';
import type { ProxyServer } from '../../cluster-file/cluster.js';
import { proxyFor } from '../../cluster-file/proxy-for.js';
import { FROM_ENVIRONMENT, PROXY_VARIABLES, resolveProxy } from '../../cluster-file/proxy-setting.js';
import { type Failure, ServiceError } from './service-error.js';

export type Environment = Readonly<Record<string, string | undefined>>;

/** No file is read, so `folder` and `readFile` are placeholders. */
const proxySettingOf = (env: Environment) => resolveProxy(FROM_ENVIRONMENT, 'option', { env, folder: '.', readFile: () => '' });

/** Lists the proxy variables that name no HTTP proxy, such as ALL_PROXY=socks5://HOST. We ignore these, because they may be meant for other programs. */
export const unusableProxyVariables = (env: Environment): readonly string[] =>
  PROXY_VARIABLES.filter((name) => !proxySettingOf({ [name]: env[name] }).ok);

/** Returns the proxy that HTTPS_PROXY, HTTP_PROXY and NO_PROXY select for an address, or undefined for a direct connection. */
export function environmentProxy(address: string, env: Environment): ProxyServer | undefined {
  const unsetVariables = Object.fromEntries(unusableProxyVariables(env).map((name) => [name, undefined]));
  const setting = proxySettingOf({ ...env, ...unsetVariables });
  return setting.ok ? proxyFor(address, setting.value) : undefined;
}

export function requestToProxy(
  { url, login }: ProxyServer,
  options: Pick<RequestOptions, 'method' | 'path' | 'signal' | 'timeout'>,
  headers: Readonly<Record<string, string>>,
): ClientRequest {
  const credentials = login === undefined ? {} : { 'proxy-authorization': `Basic ${Buffer.from(login.reveal()).toString('base64')}` };
  const requestOptions = { ...options, headers: { ...headers, ...credentials }, agent: false };
  const { protocol, hostname } = new URL(url);
  if (protocol === 'http:') return plainRequest(url, requestOptions);
  // The proxy's certificate is for its own name, not for the name in the Host header. An IP address is not a valid TLS server name.
  const isIpAddress = hostname.startsWith('[') || isIP(hostname) !== 0;
  return tlsRequest(url, { ...requestOptions, servername: isIpAddress ? '' : hostname });
}

/** `problem` completes the sentence "the proxy URL ...", for example with `is unreachable`. */
export const proxyFailure = ({ url }: ProxyServer, problem: string, failure: Failure = {}): ServiceError =>
  new ServiceError(`the proxy ${url} ${problem}`, { advice: 'check HTTPS_PROXY and HTTP_PROXY, or add the host to NO_PROXY', ...failure });

/** Status 407 means that the proxy itself needs credentials (RFC 9110, 15.5.8). */
export function proxyRefusal(proxy: ProxyServer, host: string, status: number): ServiceError {
  if (status === 407) return proxyFailure(proxy, `${proxy.login === undefined ? 'requires' : 'rejects the'} credentials (HTTP 407)`);
  const isTemporary = status >= 500;
  return proxyFailure(proxy, `${isTemporary ? 'cannot reach' : 'denies access to'} ${host} (HTTP ${status})`, { isTemporary });
}
