import { omitUndefined } from '../model/omit-undefined.js';
import { Secret } from '../model/secret.js';
import type { ProxyServer, ProxySetting } from './cluster.js';
import { ADDRESS_TOO_LONG, expand, MAX_ADDRESS_LENGTH, type Resolved, type ValueSources } from './value-sources.js';

/** The value of `proxy` that selects the proxy variables of the environment. */
export const FROM_ENVIRONMENT = 'env';

/** The proxy variables for each protocol. The first one that is set wins. */
const VARIABLES = {
  http: ['http_proxy', 'HTTP_PROXY', 'all_proxy', 'ALL_PROXY'],
  // As in undici and other clients, the proxy for http also serves https if there is no other.
  https: ['https_proxy', 'HTTPS_PROXY', 'all_proxy', 'ALL_PROXY', 'http_proxy', 'HTTP_PROXY'],
} as const;
const NO_PROXY_VARIABLES = ['no_proxy', 'NO_PROXY'] as const;

/** Every variable that `proxy: env` reads. */
export const PROXY_VARIABLES: readonly string[] = [...new Set([...VARIABLES.http, ...VARIABLES.https, ...NO_PROXY_VARIABLES])];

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

/**
 * Parses the URL of a proxy. Error messages never quote it, because it may contain a password.
 * @param name the name that replaces its credentials in all output
 */
function parseProxyUrl(address: string, name: string): Resolved<ProxyServer> {
  const withScheme = address.includes('://') ? address : `http://${address}`;
  const url = URL.canParse(withScheme) ? new URL(withScheme) : undefined;
  if (url === undefined || !['http:', 'https:'].includes(url.protocol) || url.hostname === '')
    return failed('not the address of an HTTP proxy: write http://HOST:PORT or https://HOST:PORT');
  if (!['', '/'].includes(url.pathname) || url.search !== '' || url.hash !== '')
    return failed('remove everything after the port: a proxy address has no path');
  const { origin, username, password } = url;
  if (username === '' && password === '') return { ok: true, value: { url: origin } };
  return { ok: true, value: { url: origin, login: new Secret(name, `${decoded(username)}:${decoded(password)}`) } };
}

/** Splits a value of NO_PROXY such as `10.0.0.0/8, .example.com`. */
const listIn = (text: string): readonly string[] => text.split(/[\s,]+/).filter((entry) => entry !== '');

function fromEnvironment(by: ProxySetting['by'], { env }: ValueSources): Resolved<ProxySetting> {
  const firstSetVariable = (names: readonly string[]): string | undefined => names.find((name) => (env[name] ?? '') !== '');
  const problems: string[] = [];
  const server = (names: readonly string[]): ProxyServer | undefined => {
    const name = firstSetVariable(names);
    if (name === undefined) return undefined;
    const parsed = parseProxyUrl(env[name] ?? '', name);
    if (parsed.ok) return parsed.value;
    problems.push(...parsed.problems.map((problem) => `the environment variable ${name}: ${problem}`));
    return undefined;
  };
  const [http, https] = [server(VARIABLES.http), server(VARIABLES.https)];
  if (problems.length > 0) return { ok: false, problems: [...new Set(problems)] };
  const servers = { ...omitUndefined({ http, https }) };
  return { ok: true, value: { by, source: 'env', ...servers, noProxy: listIn(env[firstSetVariable(NO_PROXY_VARIABLES) ?? ''] ?? '') } };
}

/**
 * Resolves a proxy setting, which is `env`, a URL with `${NAME}` for its password, or a URL with exceptions. Only `env` reads the proxy
 * variables of the environment, including NO_PROXY.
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
  const server = parseProxyUrl(expanded.value, names.length === 0 ? 'proxy' : names.join('+'));
  if (!server.ok) return server;
  return { ok: true, value: { by, source: 'url', http: server.value, https: server.value, noProxy } };
}
