import type { Cluster } from '../../cluster-file/cluster.js';
import { type Place, placeOf } from '../../cluster-file/place.js';
import { curlProxy } from '../../cluster-file/proxy-words.js';
import { chatTimeouts, plainTimeouts } from '../../cluster-file/timeouts.js';
import type { Bearer, FormValue, HttpRequest } from '../../model/probe-request.js';
import type { Secret } from '../../model/secret.js';
import { shellQuote, shellSecret } from '../../model/shell-quote.js';

const byVariable = (token: Secret | undefined): string | undefined =>
  token === undefined ? undefined : `"Authorization: Bearer ${shellSecret(token.name)}"`;

/** The Authorization header as a shell word. A token never appears, only the variable or file that it comes from. */
function authorization(bearer: Bearer, cluster: Cluster): string | undefined {
  switch (bearer.kind) {
    case 'none':
      return undefined;
    case 'identity':
      return byVariable(cluster.identities.find(({ id }) => id === bearer.id)?.token);
    case 'neighbour':
      return byVariable(cluster.neighbours.find(({ name }) => name === bearer.name)?.probe?.identity.token);
    case 'rate-limit':
      return byVariable(cluster.rateLimit?.identity.token);
    case 'wrong':
      return shellQuote('Authorization: Bearer a-token-nobody-knows');
    case 'ephemeral':
      // The token lived in a row for a moment only: whoever repeats this must put in a row of their own.
      return '"Authorization: Bearer $TEMPORARY_TOKEN"';
  }
}

/** A form's field as a shell word; a password by the variable or file that it comes from. */
function formField(name: string, value: FormValue, { dashboards = [] }: Cluster): string {
  if (typeof value === 'string') return shellQuote(`${name}=${value}`);
  const password = dashboards.find(({ id }) => id === value.passwordOf)?.password;
  return password === undefined ? shellQuote(`${name}=`) : `"${name}=${shellSecret(password.name)}"`;
}

/** Options for TLS, and the URL to ask: a server name of its own needs curl to connect elsewhere than the URL says. */
function transport(place: Place, path: string): { readonly url: string; readonly words: readonly string[] } {
  const words: string[] = [];
  const { tls } = place;
  if (tls?.ca !== undefined) words.push('--cacert', shellQuote(tls.ca));
  if (tls?.cert !== undefined) words.push('--cert', shellQuote(tls.cert));
  if (tls?.key !== undefined) words.push('--key', shellQuote(tls.key));
  if (tls?.serverName === undefined) return { url: `${place.url}${path}`, words };
  const real = new URL(place.url);
  const port = real.port === '' ? '443' : real.port;
  words.push('--connect-to', shellQuote(`${tls.serverName}:${port}:${real.hostname}:${port}`));
  return { url: `${real.protocol}//${tls.serverName}:${port}${real.pathname.replace(/\/$/, '')}${path}`, words };
}

/** The address of a path, and the options that reach it as the probes did: TLS, proxy and Host header. */
export function curlTarget(place: Place, path: string, cluster: Cluster): { readonly url: string; readonly words: readonly string[] } {
  const { url, words } = transport(place, path);
  const host = place.host === undefined ? [] : ['-H', shellQuote(`Host: ${place.host}`)];
  return { url, words: [...words, ...curlProxy(place.url, cluster, place.host), ...host] };
}

/** Longer files would fill the screen. */
const MAX_INLINE_BASE64 = 2000;

/** Returns the start of a pipeline that writes the body. `printf %b` keeps its line breaks on one line. */
function rawBodyPipe(parts: NonNullable<HttpRequest['rawBody']>): readonly string[] {
  const commands = parts.map((part) => {
    if (typeof part === 'string')
      return `printf %b ${shellQuote(part.replaceAll('\\', '\\\\').replaceAll('\r', '\\r').replaceAll('\n', '\\n'))};`;
    return part.base64.length > MAX_INLINE_BASE64 ? 'cat "$FILE";' : `echo ${shellQuote(part.base64)} | base64 -d;`;
  });
  return ['{', ...commands, '} |'];
}

interface CurlOptions {
  readonly statusOnly?: boolean;
  /** With our User-Agent, which a firewall may go by. */
  readonly asThisTool?: boolean;
}

/**
 * The curl command that repeats a request on the exact node (or balancer) it was asked of, safe to paste into a POSIX shell, tokens by
 * variable name. Undefined where the record's cluster no longer has the destination.
 */
export function curlOf(request: HttpRequest, cluster: Cluster, { statusOnly, asThisTool }: CurlOptions = {}): string | undefined {
  const place = placeOf(request.to, cluster);
  if (place === undefined) return undefined;
  const { url, words: target } = curlTarget(place, request.path, cluster);
  const output = statusOnly ? "-o /dev/null -w '%{http_code}\\n'" : '-i';
  const { requestTimeoutMs } = request.chat === undefined ? plainTimeouts(cluster.limits) : chatTimeouts(cluster.limits, cluster.routes);
  const words = [
    'curl',
    '-sS',
    output,
    '--max-time',
    String(Math.ceil((request.step?.timeoutMs ?? requestTimeoutMs.ms) / 1000)),
    ...target,
  ];
  if (asThisTool) words.push('-A', 'aisbf-check');
  if (request.method === 'HEAD') words.push('--head');
  else if (request.method !== 'GET') words.push('-X', request.method);
  const auth = authorization(request.bearer, cluster);
  if (auth !== undefined) words.push('-H', auth);
  // Whoever repeats a session logs in first: by the request before this one, into the same file.
  if (request.jar !== undefined) words.push('-b', 'cookies.txt', '-c', 'cookies.txt');
  for (const [name, value] of Object.entries(request.form ?? {})) words.push('--data-urlencode', formField(name, value, cluster));
  for (const [name, value] of Object.entries(request.headers ?? {})) words.push('-H', shellQuote(`${name}: ${value}`));
  if (request.rawBody !== undefined) return [...rawBodyPipe(request.rawBody), ...words, '--data-binary @-', shellQuote(url)].join(' ');
  if (request.body === undefined) return [...words, shellQuote(url)].join(' ');
  const json = shellQuote(JSON.stringify(request.body));
  if (request.headers?.['content-type'] === undefined) words.push('-H', shellQuote('Content-Type: application/json'));
  if (request.bodyBytes === undefined) return [...words, '--data-raw', json, shellQuote(url)].join(' ');
  // Filled up with spaces, as it was sent.
  return [`printf '%-${request.bodyBytes}s' ${json} |`, ...words, '-H Expect: --data-binary @-', shellQuote(url)].join(' ');
}
