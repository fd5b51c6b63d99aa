import { omitUndefined } from '../model/omit-undefined.js';
import { Secret } from '../model/secret.js';
import type { ProxyServer, ProxySetting } from './cluster.js';
import { ADDRESS_TOO_LONG, expand, MAX_ADDRESS_LENGTH, type Resolved, type ValueSources } from './value-sources.js';

/** What stands for the variables of the environment. */
export const FROM_ENVIRONMENT = 'env';

/** Variables of the environment that say where a proxy is, by what goes through it; the first that is set counts. */
const VARIABLES = {
  http: ['http_proxy', 'HTTP_PROXY', 'all_proxy', 'ALL_PROXY'],
  // As undici and others have it: a proxy for http that is the only one serves https too.
  https: ['https_proxy', 'HTTPS_PROXY', 'all_proxy', 'ALL_PROXY', 'http_proxy', 'HTTP_PROXY'],
} as const;
const EXCEPTIONS = ['no_proxy', 'NO_PROXY'] as const;

/** Every variable that `env` reads. */
export const PROXY_VARIABLES: readonly string[] = [...new Set([...VARIABLES.http, ...VARIABLES.https, ...EXCEPTIONS])];

export interface WrittenProxy {
  readonly url: string;
  readonly noProxy?: readonly string[];
}

const failed = (problem: string): { readonly ok: false; readonly problems: readonly string[] } => ({ ok: false, problems: [problem] });

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    // Not percent-encoded after all.
    return text;
  }
}

/** A proxy from its address. Problems never quote it: it may hold a password. @param name what its credentials are called in outputs */
function serverAt(address: string, name: string): Resolved<ProxyServer> {
  const whole = address.includes('://') ? address : `http://${address}`;
  const url = URL.canParse(whole) ? new URL(whole) : undefined;
  if (url === undefined || !['http:', 'https:'].includes(url.protocol) || url.hostname === '')
    return failed('not the address of an HTTP proxy: write http://HOST:PORT or https://HOST:PORT');
  if (!['', '/'].includes(url.pathname) || url.search !== '' || url.hash !== '')
    return failed('remove everything after the port: a proxy address has no path');
  const { origin, username, password } = url;
  if (username === '' && password === '') return { ok: true, value: { url: origin } };
  return { ok: true, value: { url: origin, login: new Secret(name, `${decoded(username)}:${decoded(password)}`) } };
}

/** `10.0.0.0/8, .example.com` as a list. */
const listIn = (text: string): readonly string[] => text.split(/[\s,]+/).filter((entry) => entry !== '');

function fromEnvironment(by: ProxySetting['by'], { env }: ValueSources): Resolved<ProxySetting> {
  const said = (names: readonly string[]): string | undefined => names.find((name) => (env[name] ?? '') !== '');
  const problems: string[] = [];
  const server = (names: readonly string[]): ProxyServer | undefined => {
    const name = said(names);
    if (name === undefined) return undefined;
    const read = serverAt(env[name] ?? '', name);
    if (read.ok) return read.value;
    problems.push(...read.problems.map((problem) => `the environment variable ${name}: ${problem}`));
    return undefined;
  };
  const [http, https] = [server(VARIABLES.http), server(VARIABLES.https)];
  if (problems.length > 0) return { ok: false, problems: [...new Set(problems)] };
  const servers = { ...omitUndefined({ http, https }) };
  return { ok: true, value: { by, source: 'env', ...servers, noProxy: listIn(env[said(EXCEPTIONS) ?? ''] ?? '') } };
}

/**
 * A proxy as it is declared: `env`, an address in which a password is a `${NAME}`, or an address with exceptions. Only `env` makes the
 * environment's own variables count, NO_PROXY among them.
 */
export function resolveProxy(written: string | WrittenProxy, by: ProxySetting['by'], sources: ValueSources): Resolved<ProxySetting> {
  if (written === FROM_ENVIRONMENT) return fromEnvironment(by, sources);
  const { url, noProxy = [] } = typeof written === 'string' ? { url: written } : written;
  if (url === FROM_ENVIRONMENT) return failed('write proxy: env, and list the exceptions in NO_PROXY');
  if (url.length > MAX_ADDRESS_LENGTH) return ADDRESS_TOO_LONG;
  if (/^(\w+:\/\/)?[^/@]*:(?![^@]*\$\{)[^/@]+@/.test(url)) return failed(`never put a password in an address; write \${NAME} in its place`);
  const expanded = expand(url, sources);
  if (!expanded.ok) return expanded;
  const names = [...url.matchAll(/\$\{(\w+)\}/g)].map((match) => match[1] ?? '');
  const server = serverAt(expanded.value, names.length === 0 ? 'proxy' : names.join('+'));
  if (!server.ok) return server;
  return { ok: true, value: { by, source: 'url', http: server.value, https: server.value, noProxy } };
}
