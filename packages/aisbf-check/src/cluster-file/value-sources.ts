import { isAbsolute, resolve } from 'node:path';
import { Secret } from '../model/secret.js';
import { addressProblem } from './address-problem.js';
import { whyUnreadable } from './read-text.js';
import { barePassword, bareValue, secretProblem } from './secret-text.js';

/** Where values that are not written in the cluster file come from. */
export interface ValueSources {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The folder that relative paths start from: the cluster file's own. */
  readonly folder: string;
  /** @throws where the file cannot be read */
  readonly readFile: (path: string) => string;
}

export type Resolved<T> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly problems: readonly string[] };

const REFERENCE = /\$\{([A-Za-z_][A-Za-z0-9_]*)\}/g;
const WHOLE = /^\$\{([A-Za-z_][A-Za-z0-9_]*)\}$/;

/** The patterns that take an address apart are slow on very long texts. */
export const MAX_ADDRESS_LENGTH = 4_000;
export const ADDRESS_TOO_LONG = { ok: false, problems: [`exceeds the limit of ${MAX_ADDRESS_LENGTH} characters for an address`] } as const;

/**
 * The text with each `${NAME}` replaced by that environment variable. Problems name variables, never values.
 * Left of the `@` of an address the values are percent-encoded, so that a password may hold any character.
 */
export function expand(text: string, sources: ValueSources): Resolved<string> {
  if (text.length > MAX_ADDRESS_LENGTH) return ADDRESS_TOO_LONG;
  const problems: string[] = [];
  const credentialsEnd = /^\w+:\/\/[^/]*@/.exec(text)?.[0].length ?? 0;
  const value = text.replaceAll(REFERENCE, (_, name: string, offset: number) => {
    const found = sources.env[name];
    if (found === undefined || found === '') problems.push(missing(name, found));
    return offset < credentialsEnd ? encodeURIComponent(barePassword(found ?? '')) : bareValue(found ?? '');
  });
  if (/\$\{/.test(text.replaceAll(REFERENCE, ''))) problems.push(`a \${ is not followed by a variable name and }`);
  return problems.length > 0 ? { ok: false, problems: [...new Set(problems)] } : { ok: true, value };
}

const missing = (name: string, found: string | undefined): string =>
  `the environment variable ${name} is ${found === undefined ? 'not set' : 'empty'}`;

/**
 * A token from `${NAME}` (the whole value) or from the first line of a file. It is named by the variable, or by the file's absolute path,
 * which holds a slash: so whoever prints a name can tell the two apart.
 */
export function resolveToken(
  written: string | { readonly file: string },
  sources: ValueSources,
  what: 'token' | 'password' = 'token',
): Resolved<Secret> {
  if (typeof written !== 'string') {
    const path = absolute(written.file, sources);
    let text: string;
    try {
      text = sources.readFile(path);
    } catch (cause) {
      if (/\p{Cc}/u.test(written.file))
        return { ok: false, problems: ['a backslash in double quotes begins an escape: put the path in single quotes'] };
      return { ok: false, problems: [`cannot read ${written.file}: ${whyUnreadable(cause)}`] };
    }
    return taken(
      text
        .trim()
        .split(/[\r\n]/, 1)[0]
        ?.trim() ?? '',
      `the first line of ${written.file}`,
      path,
      what,
    );
  }
  const name = WHOLE.exec(written)?.[1];
  if (name === undefined) {
    return {
      ok: false,
      problems: [`never put a ${what} in this file; write "\${NAME}" or { file: PATH }`],
    };
  }
  const value = sources.env[name];
  if (value === undefined || value === '') return { ok: false, problems: [missing(name, value)] };
  return taken(value, `the environment variable ${name}`, name, what);
}

/** A secret without a value, if its variable is not set or its file cannot be read; else undefined. */
export function unsetIn(written: string | { readonly file: string }, sources: ValueSources): Secret | undefined {
  if (typeof written === 'string') {
    const name = WHOLE.exec(written)?.[1];
    return name !== undefined && !sources.env[name] ? new Secret(name, '') : undefined;
  }
  const path = absolute(written.file, sources);
  try {
    sources.readFile(path);
    return undefined;
  } catch {
    // The command that needs it names the file.
    return new Secret(path, '');
  }
}

/** Each `${NAME}` of a text whose variable is not set. */
export const unsetReferences = (text: string, { env }: ValueSources): readonly string[] =>
  [...text.matchAll(REFERENCE)].flatMap(([reference, name = '']) => (env[name] ? [] : [reference]));

function taken(text: string, where: string, name: string, what: 'token' | 'password'): Resolved<Secret> {
  const value = what === 'token' ? bareValue(text).replace(/^Bearer +/i, '') : barePassword(text);
  const problem = secretProblem(value, what);
  return problem === undefined ? { ok: true, value: new Secret(name, value) } : { ok: false, problems: [`${where} ${problem}`] };
}

/** A store's address: text in which passwords are `${NAME}`, or one `${NAME}` as a whole. */
export function resolveStoreUrl(written: string, protocols: readonly string[], key: string, sources: ValueSources): Resolved<Secret> {
  if (written.length > MAX_ADDRESS_LENGTH) return ADDRESS_TOO_LONG;
  if (/\/\/[^/@]*:(?![^@]*\$\{)[^/@]+@/.test(written)) {
    return { ok: false, problems: [`never put a password in an address; write \${NAME} in its place`] };
  }
  const expanded = expand(written, sources);
  if (!expanded.ok) return expanded;
  const url = URL.canParse(expanded.value) ? new URL(expanded.value) : undefined;
  if (url === undefined || !protocols.includes(url.protocol) || url.hostname === '') {
    return { ok: false, problems: [addressProblem(expanded.value, protocols, 'HOST:PORT/...')] };
  }
  const names = [...written.matchAll(REFERENCE)].map((match) => match[1] ?? '');
  const whole = WHOLE.exec(written)?.[1];
  return { ok: true, value: new Secret(whole ?? (names.length > 0 ? names.join('+') : key), expanded.value) };
}

/** Whether the variable that names a store's address holds only a part of it. */
export function isComposed(url: Secret, { env }: ValueSources): boolean {
  const value = env[url.name];
  return value !== undefined && bareValue(value) !== url.reveal();
}

/** A base address of HTTP, without the trailing slash. */
export function resolveHttpUrl(written: string, sources: ValueSources): Resolved<string> {
  const expanded = expand(written, sources);
  if (!expanded.ok) return expanded;
  const url = URL.canParse(expanded.value) ? new URL(expanded.value) : undefined;
  if (url === undefined || !['http:', 'https:'].includes(url.protocol)) {
    return { ok: false, problems: [addressProblem(expanded.value, ['http:', 'https:'], 'HOST:PORT')] };
  }
  if (/[;,]\d+$/.test(url.hostname)) return { ok: false, problems: ['not a valid port: write a colon before it'] };
  if (url.username !== '' || url.password !== '')
    return { ok: false, problems: ['remove the user and password from the address; tokens go under identities'] };
  if (url.search !== '' || url.hash !== '') return { ok: false, problems: ['remove the query (?) or fragment (#) from the address'] };
  return { ok: true, value: url.href.replace(/\/+$/, '') };
}

export const absolute = (path: string, sources: ValueSources): string => (isAbsolute(path) ? path : resolve(sources.folder, path));
