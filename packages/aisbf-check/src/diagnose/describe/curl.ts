import type { Cluster } from '../../cluster-file/cluster.js';
import { curlProxy } from '../../cluster-file/proxy-arguments.js';
import { type TargetAddress, targetAddressOf } from '../../cluster-file/target-address.js';
import { chatTimeouts, plainTimeouts } from '../../cluster-file/timeouts.js';
import type { Bearer, FormValue, HttpRequest } from '../../model/probe-request.js';
import type { Secret } from '../../model/secret.js';
import { shellQuote, shellSecret } from '../../model/shell-quote.js';

const bearerHeader = (token: Secret | undefined): string | undefined =>
  token === undefined ? undefined : `"Authorization: Bearer ${shellSecret(token.name)}"`;

/** Returns the Authorization header as a shell word. It names the variable or file that holds the token, and never the token itself. */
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
      // The run has already deleted this token's row, so the user must insert a new one to repeat the request.
      return '"Authorization: Bearer $TEMPORARY_TOKEN"';
  }
}

/** Returns a form field as a shell word. A password is replaced with the variable or file that holds it. */
function formField(name: string, value: FormValue, { dashboards = [] }: Cluster): string {
  if (typeof value === 'string') return shellQuote(`${name}=${value}`);
  const password = dashboards.find(({ id }) => id === value.passwordOf)?.password;
  return password === undefined ? shellQuote(`${name}=`) : `"${name}=${shellSecret(password.name)}"`;
}

/** Returns the TLS options and the URL. With a custom server name, the URL has that name and `--connect-to` has the real host. */
function transport(place: TargetAddress, path: string): { readonly url: string; readonly words: readonly string[] } {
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

/** Returns the URL of a path, and the curl options that reach it as the probes did: TLS, proxy and Host header. */
export function curlTarget(
  place: TargetAddress,
  path: string,
  cluster: Cluster,
): { readonly url: string; readonly words: readonly string[] } {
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
  /** Sends the User-Agent of this tool, because a firewall may filter on it. */
  readonly asThisTool?: boolean;
}

/**
 * Returns a curl command that repeats a request against the same node or balancer. It is safe to paste into a POSIX shell, and refers to
 * tokens by their variables. Returns undefined if the cluster in the run record does not have the destination.
 */
export function curlOf(request: HttpRequest, cluster: Cluster, { statusOnly, asThisTool }: CurlOptions = {}): string | undefined {
  const place = targetAddressOf(request.to, cluster);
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
  // A request in a session needs the cookies that the command for the preceding login saves in the same file.
  if (request.jar !== undefined) words.push('-b', 'cookies.txt', '-c', 'cookies.txt');
  for (const [name, value] of Object.entries(request.form ?? {})) words.push('--data-urlencode', formField(name, value, cluster));
  for (const [name, value] of Object.entries(request.headers ?? {})) words.push('-H', shellQuote(`${name}: ${value}`));
  if (request.rawBody !== undefined) return [...rawBodyPipe(request.rawBody), ...words, '--data-binary @-', shellQuote(url)].join(' ');
  if (request.body === undefined) return [...words, shellQuote(url)].join(' ');
  const json = shellQuote(JSON.stringify(request.body));
  if (request.headers?.['content-type'] === undefined) words.push('-H', shellQuote('Content-Type: application/json'));
  if (request.bodyBytes === undefined) return [...words, '--data-raw', json, shellQuote(url)].join(' ');
  // printf pads the body with spaces to the size that the probe sent.
  return [`printf '%-${request.bodyBytes}s' ${json} |`, ...words, '-H Expect: --data-binary @-', shellQuote(url)].join(' ');
}
