import { omit } from 'es-toolkit';
import type { Cluster } from '../../cluster-file/cluster.js';
import { headersBeside } from '../../cluster-file/entry-headers.js';
import { curlProxy } from '../../cluster-file/proxy-arguments.js';
import { type TargetAddress, targetAddressOf } from '../../cluster-file/target-address.js';
import { chatTimeouts, nonChatTimeouts } from '../../cluster-file/timeouts.js';
import { REFERENCE } from '../../cluster-file/value-sources.js';
import { routesOf } from '../../engine/declared-routes.js';
import { MARKER_IN_JSON } from '../../model/cache-marker.js';
import { timerMs } from '../../model/duration.js';
import type { Bearer, FormValue, HttpRequest } from '../../model/probe-request.js';
import { holdsRedacted } from '../../model/redacted.js';
import type { Secret } from '../../model/secret.js';
import { printfCommand, shellQuote, shellSecret } from '../../model/shell-quote.js';
import { quoteUncachedBody } from './uncached-body.js';

const bearerHeader = (token: Secret | undefined): string | undefined =>
  token === undefined ? undefined : `"Authorization: Bearer ${shellSecret(token.name)}"`;

/** The header names the variable or file that holds the token, and never the token itself. */
function authorization(bearer: Bearer, cluster: Cluster): string | undefined {
  switch (bearer.kind) {
    case 'none':
      return undefined;
    case 'identity':
      return bearerHeader(cluster.identities.find(({ id }) => id === bearer.id)?.token);
    case 'neighbour':
      return bearerHeader(cluster.neighbours.find(({ name }) => name === bearer.name)?.probe?.identity.token);
    case 'rate-limit':
      return bearerHeader(cluster.rateLimit?.identity.token);
    case 'wrong':
      return shellQuote('Authorization: Bearer a-token-nobody-knows');
    case 'ephemeral':
      // The run created this token and has deleted it again, so the user must create a new one to repeat the request.
      return '"Authorization: Bearer $TEMPORARY_TOKEN"';
  }
}

function formField(name: string, value: FormValue, { dashboards = [] }: Cluster): string {
  // curl encodes only the value.
  if (typeof value === 'string') return shellQuote(`${encodeURIComponent(name.toWellFormed())}=${value}`);
  const password = dashboards.find(({ id }) => id === value.passwordOf)?.password;
  return password === undefined ? shellQuote(`${name}=`) : `"${name}=${shellSecret(password.name)}"`;
}

/** With a custom server name, the URL has that name and `--connect-to` has the real host. */
function tlsOptionsAndUrl(address: TargetAddress, path: string): { readonly url: string; readonly words: readonly string[] } {
  const words: string[] = [];
  const { tls } = address;
  if (tls?.ca !== undefined) words.push('--cacert', shellQuote(tls.ca));
  if (tls?.cert !== undefined) words.push('--cert', shellQuote(tls.cert));
  if (tls?.key !== undefined) words.push('--key', shellQuote(tls.key));
  if (tls?.serverName === undefined) return { url: `${address.url}${path}`, words };
  const real = new URL(address.url);
  const port = real.port === '' ? '443' : real.port;
  words.push('--connect-to', shellQuote(`${tls.serverName}:${port}:${real.hostname}:${port}`));
  const basePath = real.pathname.replace(/\/$/, '');
  return { url: `${real.protocol}//${tls.serverName}:${port}${basePath}${path}`, words };
}

/** Quotes a text of the cluster file, so that the shell expands each `${NAME}` and nothing else. */
function quoteWithVariables(text: string): string {
  // The names of the variables are at the odd positions.
  const parts = text.split(REFERENCE);
  const isPlain = parts.every((part) => /^[\w .:;=/-]*$/.test(part));
  if (isPlain) return `"${text.replace(/\$\{(\w+)\}(?!\w)/g, (_, name: string) => shellSecret(name))}"`;
  return parts.map((part, index) => (index % 2 === 1 ? `"${shellSecret(part)}"` : part && shellQuote(part))).join('');
}

export function headerOptions({ headers }: TargetAddress, own: HttpRequest['headers'] = {}): readonly string[] {
  const { cookie, ...declared } = headersBeside(own, headers);
  const words = [
    ...Object.entries(declared).map(([name, value]) => quoteWithVariables(`${name}: ${value}`)),
    ...Object.entries(cookie === undefined ? own : omit(own, ['cookie'])).map(([name, value]) =>
      shellQuote(value === '' ? `${name};` : `${name}: ${value}`),
    ),
  ].flatMap((header) => ['-H', header]);
  if (cookie === undefined) return words;
  // Unlike `-H`, `-b` joins these cookies with those of a dashboard session.
  return [...words, '-b', quoteWithVariables(cookie) + (own['cookie'] ? shellQuote(`; ${own['cookie']}`) : '')];
}

/** Returns the URL of a path, and the curl options (`words`) that the run's own connection needed: TLS, proxy and Host header. */
export function curlTarget(
  address: TargetAddress,
  path: string,
  cluster: Cluster,
): { readonly url: string; readonly words: readonly string[] } {
  const { url, words } = tlsOptionsAndUrl(address, path);
  const host = address.host === undefined ? [] : ['-H', shellQuote(`Host: ${address.host}`)];
  // Without `-g`, curl expands brackets and braces into several URLs.
  const literalUrl = /[[\]{}]/.test(path) ? ['-g'] : [];
  return { url, words: [...literalUrl, ...words, ...curlProxy(address.url, cluster, address.host), ...host] };
}

function rawBodyPipe(parts: NonNullable<HttpRequest['rawBody']>): readonly string[] {
  return ['{', ...parts.filter((part) => typeof part === 'string').map((text) => `${printfCommand(text)};`), '} |'];
}

const needsFileOrSecret = ({ step, path, headers, form, body, rawBody = [] }: HttpRequest): boolean =>
  step?.sendsFile === true ||
  rawBody.some((part) => typeof part !== 'string') ||
  holdsRedacted(JSON.stringify([path, headers, form, body, rawBody]));

export interface CurlOptions {
  /** Prints a stream as it arrives, and then the status and the time. */
  readonly timed?: boolean;
  readonly statusOnly?: boolean;
  /** Sends the User-Agent of this tool, because a firewall may filter on it. */
  readonly asThisTool?: boolean;
  /** Keeps the prompt of a chat, and so its key in the response cache. */
  readonly keepsPrompt?: boolean;
  /** Unlike other clients, curl accepts compression only on request. */
  readonly compressed?: boolean;
}

/**
 * The command is safe to paste into a POSIX shell. It is undefined if it would need a redacted value or the text of a file, if it would
 * print API keys, or if the recorded cluster lacks the destination.
 */
export function curlCommandFor(
  request: HttpRequest,
  cluster: Cluster,
  { statusOnly, asThisTool, keepsPrompt, compressed, timed }: CurlOptions = {},
): string | undefined {
  const address = targetAddressOf(request.to, cluster);
  if (address === undefined || needsFileOrSecret(request) || request.readsProviderSettings) return undefined;
  const target = curlTarget(address, request.path, cluster);
  const output = statusOnly ? "-o /dev/null -w '%{http_code}\\n'" : '-i';
  const { requestTimeoutMs } =
    request.chat === undefined ? nonChatTimeouts(cluster.limits) : chatTimeouts(cluster.limits, routesOf({ cluster }));
  const timeoutMs = request.step?.timeoutMs ?? requestTimeoutMs.ms;
  const words = ['curl', '-sS', output, '--max-time', String(Math.ceil(timerMs(timeoutMs) / 1000)), ...target.words];
  if (timed) words.push('-N', '-w', "'\\n%{http_code} after %{time_total} s\\n'");
  if (compressed) words.push('--compressed');
  if (asThisTool) words.push('-A', 'aisbf-check');
  if (request.method === 'HEAD') words.push('--head');
  else if (request.method !== 'GET') words.push('-X', shellQuote(request.method));
  const auth = authorization(request.bearer, cluster);
  if (auth !== undefined) words.push('-H', auth);
  // A request with a cookie jar belongs to a dashboard session. The command for the login saves its cookies in the same file.
  if (request.jar !== undefined) words.push('-b', 'cookies.txt', '-c', 'cookies.txt');
  for (const [name, value] of Object.entries(request.form ?? {})) words.push('--data-urlencode', formField(name, value, cluster));
  words.push(...headerOptions(address, request.headers));
  const [text] = request.rawBody ?? [];
  if (request.chat !== undefined && !keepsPrompt && request.rawBody?.length === 1 && typeof text === 'string' && MARKER_IN_JSON.test(text))
    return [...words, '--data-raw', quoteUncachedBody(text), shellQuote(target.url)].join(' ');
  if (request.rawBody !== undefined)
    return [...rawBodyPipe(request.rawBody), ...words, '--data-binary @-', shellQuote(target.url)].join(' ');
  if (request.body === undefined) return [...words, shellQuote(target.url)].join(' ');
  const quoteBody = request.chat === undefined || keepsPrompt ? shellQuote : quoteUncachedBody;
  const json = quoteBody(JSON.stringify(request.body));
  if (request.headers?.['content-type'] === undefined) words.push('-H', shellQuote('Content-Type: application/json'));
  if (request.bodyBytes === undefined) return [...words, '--data-raw', json, shellQuote(target.url)].join(' ');
  // printf pads the body with spaces to the size of the original request. `-H Expect:` stops curl from waiting for `100 Continue`.
  return [`printf '%-${request.bodyBytes}s' ${json} |`, ...words, '-H Expect: --data-binary @-', shellQuote(target.url)].join(' ');
}
