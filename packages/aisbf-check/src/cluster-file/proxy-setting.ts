import { omitUndefined } from '../model/omit-undefined.js';
import { Secret } from '../model/secret.js';
import { percentDecode } from '../model/url-parameters.js';
import type { ProxyServer, ProxySetting } from './cluster.js';
import { ADDRESS_TOO_LONG, expandVariables, MAX_ADDRESS_LENGTH, type Resolved, type ValueSources } from './value-sources.js';

export const FROM_ENVIRONMENT = 'env';

/** The first one that is set wins. */
const VARIABLES = {
  http: ['http_proxy', 'HTTP_PROXY', 'all_proxy', 'ALL_PROXY'],
  // As in undici and other clients, the proxy for http also serves https if there is no other.
  https: ['https_proxy', 'HTTPS_PROXY', 'all_proxy', 'ALL_PROXY', 'http_proxy', 'HTTP_PROXY'],
} as const;
const NO_PROXY_VARIABLES = ['no_proxy', 'NO_PROXY'] as const;

export const PROXY_VARIABLES: readonly string[] = [...new Set([...VARIABLES.http, ...VARIABLES.https, ...NO_PROXY_VARIABLES])];

export interface WrittenProxy {
  readonly url: string;
  readonly noProxy?: readonly string[];
}

/** Matches `USER:PASSWORD@` in an address, unless the password uses a `${NAME}` variable. */
const LITERAL_PASSWORD = /^(\w+:\/\/)?[^/@]*:(?![^@]*\$\{)[^/@]+@/;

const failed = (problem: string): { readonly ok: false; readonly problems: readonly string[] } => ({ ok: false, problems: [problem] });

/**
 * Error messages never quote the URL, because it may contain a password.
 * @param secretName the text that all output shows in place of the credentials
 */
function parseProxyUrl(address: string, secretName: string): Resolved<ProxyServer> {
  const withScheme = address.includes('://') ? address : `http://${address}`;
  const url = URL.canParse(withScheme) ? new URL(withScheme) : undefined;
  if (url === undefined || !['http:', 'https:'].includes(url.protocol) || url.hostname === '')
    return failed('not the address of an HTTP proxy; write http://HOST:PORT or https://HOST:PORT');
  if (!['', '/'].includes(url.pathname) || url.search !== '' || url.hash !== '')
    return failed('remove everything after the port; a proxy address has no path');
  const { origin, username, password } = url;
  if (username === '' && password === '') return { ok: true, value: { url: origin } };
  return { ok: true, value: { url: origin, login: new Secret(secretName, `${percentDecode(username)}:${percentDecode(password)}`) } };
}

const splitNoProxy = (text: string): readonly string[] => text.split(/[\s,]+/).filter((entry) => entry !== '');

function fromEnvironment(givenIn: ProxySetting['by'], { env }: ValueSources): Resolved<ProxySetting> {
  const firstSetVariable = (names: readonly string[]): string | undefined => names.find((name) => (env[name] ?? '') !== '');
  const problems: string[] = [];
  const readServer = (names: readonly string[]): ProxyServer | undefined => {
    const name = firstSetVariable(names);
    if (name === undefined) return undefined;
    const parsed = parseProxyUrl(env[name] ?? '', name);
    if (parsed.ok) return parsed.value;
    problems.push(...parsed.problems.map((problem) => `the environment variable ${name}: ${problem}`));
    return undefined;
  };
  const [http, https] = [readServer(VARIABLES.http), readServer(VARIABLES.https)];
  if (problems.length > 0) return { ok: false, problems: [...new Set(problems)] };
  const noProxyVariable = firstSetVariable(NO_PROXY_VARIABLES);
  const noProxy = noProxyVariable === undefined ? [] : splitNoProxy(env[noProxyVariable] ?? '');
  return { ok: true, value: { by: givenIn, source: 'env', ...omitUndefined({ http, https }), noProxy } };
}

/**
 * Resolves a proxy setting. The user writes `env`, a URL, or `{ url, noProxy }`. A password in the URL must be a `${NAME}` variable.
 * Only `env` reads the proxy variables of the environment, including NO_PROXY.
 * @param givenIn `file` for the cluster file, or `option` for `--proxy`
 */
export function resolveProxy(written: string | WrittenProxy, givenIn: ProxySetting['by'], sources: ValueSources): Resolved<ProxySetting> {
  if (written === FROM_ENVIRONMENT) return fromEnvironment(givenIn, sources);
  const { url, noProxy = [] } = typeof written === 'string' ? { url: written } : written;
  if (url === FROM_ENVIRONMENT) return failed('write proxy: env, and list the exceptions in NO_PROXY');
  if (url.length > MAX_ADDRESS_LENGTH) return ADDRESS_TOO_LONG;
  if (LITERAL_PASSWORD.test(url)) return failed(`never put a password in an address; write \${NAME} in its place`);
  const expanded = expandVariables(url, sources);
  if (!expanded.ok) return expanded;
  const variableNames = [...url.matchAll(/\$\{(\w+)\}/g)].map((match) => match[1] ?? '');
  const secretName = variableNames.length === 0 ? 'proxy' : variableNames.join('+');
  const server = parseProxyUrl(expanded.value, secretName);
  if (!server.ok) return server;
  return { ok: true, value: { by: givenIn, source: 'url', http: server.value, https: server.value, noProxy } };
}
