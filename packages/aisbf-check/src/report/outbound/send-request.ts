import { type ClientRequest, type IncomingHttpHeaders, type IncomingMessage, request as plainRequest } from 'node:http';
import { request as tlsRequest } from 'node:https';
import { unescape as decoded } from 'node:querystring';
import type { ProxyServer } from '../../cluster-file/cluster.js';
import {
  type Environment,
  environmentProxy,
  proxyFailure,
  proxyRefusal,
  requestToProxy,
  unusableProxyVariables,
} from './environment-proxy.js';
import { proxyAgents } from './proxy-agents.js';
import { retryAfterMs } from './retries.js';
import { causeOf, ServiceError } from './service-error.js';

const TIMEOUT_MS = 10_000;
const MAX_REDIRECTS = 5;
const MAX_BODY_LENGTH = 32 * 1024 * 1024;
const MAX_QUOTE_LENGTH = 200;

/** An HTTP request to a service outside the cluster, such as Slack or PagerDuty. */
export interface ServiceRequest {
  readonly method: string;
  /** Header names must be in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | undefined;
}

/** The settings for sending a request. */
export interface SendContext {
  readonly env: Environment;
  readonly signal: AbortSignal;
  /** Removes secrets from a response before it is truncated and quoted in an error. */
  readonly redact?: (text: string) => string;
}

interface Reply {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** Returns the proxy for a plain HTTP URL. Such requests are forwarded and not tunnelled, because many proxies allow CONNECT only to port 443. */
const forwardingProxy = (url: URL, env: Environment): ProxyServer | undefined =>
  url.protocol === 'http:' ? environmentProxy(url.href, env) : undefined;

function startRequest(url: URL, { method, headers: requestHeaders }: ServiceRequest, { env, signal }: SendContext): ClientRequest {
  const login = `${decoded(url.username)}:${decoded(url.password)}`;
  const hasLogin = login !== ':';
  const headers = {
    'user-agent': 'aisbf-check',
    ...(hasLogin ? { authorization: `Basic ${Buffer.from(login).toString('base64')}` } : {}),
    ...requestHeaders,
  };
  const urlWithoutLogin = `${url.origin}${url.pathname}${url.search}`;
  const proxy = forwardingProxy(url, env);
  if (proxy !== undefined) return requestToProxy(proxy, { method, path: urlWithoutLogin, signal }, { ...headers, host: url.host });
  if (url.protocol === 'http:') return plainRequest(urlWithoutLogin, { method, headers, signal, agent: false });
  return tlsRequest(urlWithoutLogin, { method, headers, signal, agent: proxyAgents(env, {}, signal).httpsAgent });
}

function noResponseError(url: URL, reason: string, cause: unknown, env: Environment): ServiceError {
  const proxy = forwardingProxy(url, env);
  if (proxy !== undefined) return proxyFailure(proxy, `does not respond (${reason})`, { cause, isTemporary: true });
  if (/self.signed|unable to (get|verify)/i.test(reason))
    return new ServiceError(`the certificate of ${url.host} is not trusted (${reason})`, {
      cause,
      advice: 'name its authority in NODE_EXTRA_CA_CERTS',
    });
  const notes = unusableProxyVariables(env).map((name) => `; ${name} is ignored, as it names no HTTP proxy`);
  return new ServiceError(`no response from ${url.host} (${reason})${notes.join('')}`, { cause, isTemporary: true });
}

async function sendOnce(url: URL, request: ServiceRequest, { env, signal }: SendContext): Promise<Reply> {
  const timeout = AbortSignal.timeout(TIMEOUT_MS);
  try {
    const clientRequest = startRequest(url, request, { env, signal: AbortSignal.any([signal, timeout]) });
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      clientRequest.on('response', resolve).on('error', reject).end(request.body),
    );
    let body = '';
    for await (const chunk of response.setEncoding('utf8')) {
      body += chunk;
      if (body.length > MAX_BODY_LENGTH) break;
    }
    return { status: response.statusCode ?? 0, headers: response.headers, body };
  } catch (cause) {
    if (cause instanceof ServiceError) throw cause;
    throw noResponseError(url, timeout.aborted || signal.aborted ? 'timed out' : causeOf(cause), cause, env);
  }
}

function maskUrl(text: string, { pathname, search }: URL): string {
  // Each parameter is masked separately too, because an HTML page writes &amp; between them.
  const parameters = search.split(/[?&]/).filter((parameter) => parameter !== '');
  const withoutPath = pathname === '/' ? text : text.replaceAll(`${pathname}${search}`, '/…').replaceAll(pathname, '/…');
  return parameters.reduce((shown, parameter) => shown.replaceAll(parameter, '…'), withoutPath);
}

/** 429 and 5xx are retried, and 400 is not (PagerDuty, "Events API v2 Overview", "Response Codes & Retry Logic"). */
function rejectionError(url: URL, { status, headers, body }: Reply, { env, redact = (text) => text }: SendContext): ServiceError {
  const proxy = forwardingProxy(url, env);
  if (proxy !== undefined && status === 407) return proxyRefusal(proxy, url.host, status);
  const waitMs = [403, 429, 503].includes(status) ? retryAfterMs(headers, body) : undefined;
  const text = redact(body).trim();
  // Error pages repeat the path or the query, which hold a webhook's secret.
  const masked = maskUrl(text, url);
  // JSON is joined into one line, because its first line may be only a brace.
  const quotable = masked.startsWith('{') ? masked.replace(/\s+/g, ' ') : masked;
  const [firstLine = ''] = quotable.split(/\r?\n/, 1);
  const quote = status < 400 ? 'a redirect' : firstLine.slice(0, MAX_QUOTE_LENGTH);
  const messageParts = [
    `HTTP ${status}`,
    quote === '' ? '' : ` (${quote})`,
    proxy === undefined ? '' : ` through the proxy ${proxy.url}`,
    waitMs === undefined ? '' : `, retry after ${Math.ceil(waitMs / 1000)} s`,
  ];
  const isTemporary = waitMs !== undefined || status === 408 || status === 429 || status >= 500;
  return new ServiceError(messageParts.join(''), { status, isTemporary, retryAfterMs: waitMs });
}

function parseHttpUrl(address: string, base?: string): URL {
  const url = URL.canParse(address, base) ? new URL(address, base) : undefined;
  if (url?.protocol === 'http:' || url?.protocol === 'https:') return url;
  throw new ServiceError('not a valid address: it must begin with https:// or http://');
}

/** A POST does not follow 301 or 302: it would become a GET, and a login page would then count as a delivered message. */
function shouldFollow(status: number, method: string): boolean {
  if (status === 307 || status === 308) return true;
  return method !== 'POST' && (status === 301 || status === 302);
}

/**
 * Sends one request to an outside service, through the proxy of the environment. It follows redirects, but sends `authorization` only to the original origin.
 * @returns the body of the successful response
 * @throws {ServiceError}
 */
export async function sendRequest(address: string, request: ServiceRequest, context: SendContext): Promise<string> {
  let url = parseHttpUrl(address);
  const { origin } = url;
  const { authorization: _, ...headersWithoutLogin } = request.headers;
  for (let redirects = 0; ; redirects += 1) {
    const reply = await sendOnce(url, url.origin === origin ? request : { ...request, headers: headersWithoutLogin }, context);
    const { status, headers } = reply;
    // 303 means that the request was processed, and that its result is at another address.
    if (status < 300 || status === 303) return reply.body;
    const mayFollow = shouldFollow(status, request.method) && redirects < MAX_REDIRECTS;
    if (!mayFollow || headers.location === undefined) throw rejectionError(url, reply, context);
    url = parseHttpUrl(headers.location, url.href);
  }
}
