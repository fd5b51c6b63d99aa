import { mapValues, omit, uniq } from 'es-toolkit';
import { CREDENTIAL_NAME } from '../model/header-names.js';
import { Secret } from '../model/secret.js';
import type { Cluster, Entry } from './cluster.js';
import { REFERENCE } from './value-sources.js';

type Headers = Readonly<Record<string, string>>;

/** An id may be random without being secret. */
export const NAME_OF_ID = /([-_]|tenant|client|app)id$/i;

export const cookiesIn = (header = ''): readonly string[] =>
  header
    .split(';')
    .map((cookie) => cookie.trim())
    .filter(Boolean);

export const cookieName = (cookie: string): string => cookie.replace(/=.*/, '');

/** Returns the declared headers and cookies that a request does not set itself. */
export function headersBeside(own: Headers, declared: Headers = {}): Headers {
  const ownCookies = cookiesIn(own['cookie']).map(cookieName);
  const cookies = cookiesIn(declared['cookie']).filter((cookie) => !ownCookies.includes(cookieName(cookie)));
  return { ...omit(declared, Object.keys(own)), ...(cookies.length > 0 && { cookie: cookies.join('; ') }) };
}

export function mergeHeaders(own: Headers, declared: Headers | undefined): Headers {
  if (declared === undefined) return own;
  const added = headersBeside(own, declared);
  return { ...own, ...added, ...(own['cookie'] && added['cookie'] && { cookie: `${added['cookie']}; ${own['cookie']}` }) };
}

/** Never print or store the result. */
export function revealHeaders({ headers, headerSecrets = [] }: Entry): Headers | undefined {
  const reveal = (reference: string): string => headerSecrets.find((secret) => String(secret) === reference)?.reveal() ?? '';
  return headers && mapValues(headers, (value) => value.replaceAll(REFERENCE, reveal));
}

/** A response may quote one cookie of a variable, or a token without its scheme. */
const partsOf = (value: string): readonly string[] =>
  uniq([value, ...cookiesIn(value).map((part) => part.replace(/^(bearer +|basic +|[\w.-]+=(?=[^=]))/i, ''))]);

/**
 * Returns what must be removed from responses. A client id may also be the name of a user or a route. Every report shows that name, and
 * replacing it would make correct responses look wrong.
 */
export function entrySecretsOf({ entry, environment, identities, redis, routes, specs = [] }: Cluster): readonly Secret[] {
  if (entry?.headerSecrets === undefined) return [];
  const models = specs.flatMap(({ steps }) => steps.flatMap(({ action }) => (action.kind === 'chat' ? action.model : [])));
  // An id that is a plain word, such as `assistant`, may be in any response.
  const words = Object.entries(revealHeaders(entry) ?? {}).filter(
    ([name, value]) => NAME_OF_ID.test(name) && !CREDENTIAL_NAME.test(name) && /^[a-z]{1,12}$/.test(value),
  );
  const names = [
    ...words.map(([, word]) => word),
    entry.url,
    environment,
    redis?.cachePrefix,
    redis?.responsePrefix,
    ...identities.map(({ username }) => username),
    ...routes.map(({ model }) => model),
    ...models,
  ];
  return entry.headerSecrets.flatMap((secret) =>
    partsOf(secret.reveal())
      .filter((part) => !names.some((name) => name?.includes(part)))
      .map((part) => new Secret(secret.name, part)),
  );
}
