import { mapKeys, uniq } from 'es-toolkit';
import { z } from 'zod';
import { CREDENTIAL_NAME, TRANSPORT_HEADERS } from '../model/header-names.js';
import { Secret } from '../model/secret.js';
import type { Entry } from './cluster.js';
import { cookieName, cookiesIn, NAME_OF_ID } from './entry-headers.js';
import { bareValue } from './secret-text.js';
import { headerName } from './value-schemas.js';
import { expandVariables, REFERENCE, type ValueSources } from './value-sources.js';

const SET_BY_RUN = [...TRANSPORT_HEADERS, 'content-type', 'accept-encoding', 'traceparent'];
const SCHEME_AND_TOKEN = /^(bearer|basic) +\S+$/i;
const RANDOM_TEXT = /(?=[a-z]*\d)[a-z\d]{20}|[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/i;
/** A switch is no secret, whatever its header or cookie is called. */
const SWITCH = /^([\w-]+=)?(0|1|true|false|yes|no|on|off|always|never)$/i;

const variablesIn = (text: string): readonly string[] => [...text.matchAll(REFERENCE)].map(([, name = '']) => name);

function nameProblem(name: string): string | undefined {
  if (!headerName.safeParse(name).success) return 'not a valid header name';
  if (name === 'authorization') return 'this header carries the token of an identity; let the proxy read another header';
  if (name === 'host') return 'write entry.host in place of this header';
  return SET_BY_RUN.includes(name) ? 'a run sets this header itself; remove it' : undefined;
}

function holdsCredential(name: string, written: string): boolean {
  if (cookiesIn(written).every((part) => SWITCH.test(part))) return false;
  if (RANDOM_TEXT.test(written.replaceAll(REFERENCE, ' ')) && !NAME_OF_ID.test(name)) return true;
  return variablesIn(written).length === 0 && (CREDENTIAL_NAME.test(name) || SCHEME_AND_TOKEN.test(written));
}

function valueProblems(name: string, written: string, sources: ValueSources): readonly string[] {
  const expanded = expandVariables(written, sources);
  if (!expanded.ok) return expanded.problems;
  if (/(^|[ =])\$[A-Z_]+/.test(written)) return [`a variable needs braces; write "\${NAME}"`];
  const cookies = name === 'cookie' ? cookiesIn(written) : [];
  if (holdsCredential(name, written) || cookies.some((cookie) => holdsCredential(cookieName(cookie), cookie)))
    return [`never put a credential in this file; write "\${NAME}" in its place`];
  if (expanded.value.trim() === '') return ['must not be empty'];
  if (/[^\x20-\x7e]/.test(expanded.value)) return ['the value has a line break or a non-ASCII character; copy it again'];
  const lacksCookieName = name === 'cookie' && !cookiesIn(expanded.value).every((cookie) => cookie.includes('='));
  return lacksCookieName ? [`a cookie needs a name; write "COOKIE=\${NAME}"`] : [];
}

export const entryHeadersSchema = (sources: ValueSources) =>
  z.record(z.string(), z.string()).superRefine((headers, context) => {
    const names = new Set<string>();
    for (const [key, written] of Object.entries(headers)) {
      const name = key.toLowerCase();
      const problem = names.has(name) ? 'this header is repeated; keep one' : nameProblem(name);
      names.add(name);
      for (const message of problem === undefined ? valueProblems(name, written, sources) : [problem])
        context.addIssue({ code: 'custom', path: [key], message });
    }
  });

/** Reads the variables of headers that have passed the schema. */
export function withHeaderSecrets(entry: Entry, { env }: ValueSources): Entry {
  if (entry.headers === undefined) return entry;
  const variables = uniq(Object.values(entry.headers).flatMap(variablesIn));
  return {
    ...entry,
    headers: mapKeys(entry.headers, (_, name) => name.toLowerCase()),
    headerSecrets: variables.map((name) => new Secret(name, bareValue(env[name] ?? ''))),
  };
}
