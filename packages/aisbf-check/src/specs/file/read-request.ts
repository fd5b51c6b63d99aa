import { basename } from 'node:path';
import type { z } from 'zod';
import { headerName } from '../../cluster-file/value-schemas.js';
import { didYouMean } from '../../model/did-you-mean.js';
import { TRANSPORT_HEADERS } from '../../model/header-names.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { CREDENTIAL_HEADERS, type HttpMethod, type MultipartField, type RequestAction, type RequestBody } from '../../model/spec.js';
import type { Field } from './field.js';
import { readReferencedFile } from './referenced-files.js';
import type { stepSchema } from './spec-schema.js';
import { withVariablePlaceholders } from './variables.js';

export type WrittenStep = Omit<z.output<typeof stepSchema>, 'as' | 'on'>;

const METHODS: readonly HttpMethod[] = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'];
export const BODY_KEYS = ['json', 'form', 'multipart', 'body'] as const;

/** A credential with one of these words, such as `wrong-token`, is a deliberately wrong test value and not a secret. */
const MADE_UP_WORD =
  /(^|[-_ .])(wrong|invalid|bad|bogus|fake|dummy|expired|revoked|unknown|nonsense|garbage|nope|not|no|made.?up)(token)?($|[-_ .])/i;

/** A placeholder that stands in for each `{{variable}}` in a header. No valid header contains this character. */
const VARIABLE_MARK = '\0';
const ONLY_VARIABLE_MARKS = /^\0*$/;
const AUTH_SCHEME = /^\s*(Bearer|Basic|Token)\b/i;
const COOKIE_NAME = /^\s*[\w.-]+=(?=[^=])/;

/** Returns true if a header may hold a real secret. Auth schemes, cookie names, variables and made-up values are not secrets. */
function holdsCredential(value: string): boolean {
  const credentials = withVariablePlaceholders(value, VARIABLE_MARK)
    .replace(AUTH_SCHEME, '')
    .split(';')
    .map((credential) => credential.replace(COOKIE_NAME, '').trim());
  return credentials.some((credential) => !ONLY_VARIABLE_MARKS.test(credential) && !MADE_UP_WORD.test(credential));
}

function headerProblem(name: string, value: string): string | undefined {
  if (!headerName.safeParse(name).success) return 'not a valid header name';
  if (TRANSPORT_HEADERS.includes(name)) return 'the HTTP client sets this header; remove it';
  const hasForbiddenCharacter = /[^\t\x20-\x7e\xa0-\xff]/.test(value);
  if (hasForbiddenCharacter) return 'a header cannot hold line breaks or characters outside Latin-1';
  if (!CREDENTIAL_HEADERS.includes(name) || !holdsCredential(value)) return undefined;
  return 'a spec file holds no credential; name an identity with as, or use a captured {{variable}}. To test a rejection, write a made-up value such as wrong-token';
}

/** Reads a map of headers that has passed the schema, and reports forbidden headers. The names become lower case. */
export function readHeaders(headers: Field): Readonly<Record<string, string>> {
  return Object.fromEntries(
    headers.keys.map((writtenName) => {
      const [name, value] = [writtenName.toLowerCase(), String(headers.get(writtenName).asTyped)];
      const problem = headerProblem(name, value);
      if (problem !== undefined) headers.get(writtenName).fail(problem);
      return [name, value];
    }),
  );
}

const asTexts = (map: Field): Readonly<Record<string, string>> =>
  Object.fromEntries(map.keys.map((name) => [name, String(map.get(name).asTyped)]));

function readMultipart(field: Field, parts: NonNullable<WrittenStep['multipart']>): readonly MultipartField[] {
  return Object.entries(parts).map(([name, part]) => {
    if (typeof part !== 'object') return { name, value: String(field.get(name).asTyped) };
    const value = readReferencedFile(field.get(name).get('file'), part.file)?.toString('base64') ?? '';
    return {
      name,
      value,
      file: { name: part.filename ?? basename(part.file), contentType: part.contentType ?? 'application/octet-stream' },
    };
  });
}

function readBody(step: Field, { json, form, multipart, body }: WrittenStep): RequestBody | undefined {
  if (json !== undefined) return { kind: 'json', value: json };
  if (form !== undefined) return { kind: 'form', fields: asTexts(step.get('form')) };
  if (multipart !== undefined) return { kind: 'multipart', fields: readMultipart(step.get('multipart'), multipart) };
  return body === undefined ? undefined : { kind: 'text', text: body };
}

function readRequestLine(field: Field, line: string): Pick<RequestAction, 'method' | 'path'> | undefined {
  const [, writtenMethod = '', path = ''] = /^(\S+)\s+(\S.*)$/.exec(line.trim()) ?? [];
  if (/^\w+:\/\//.test(path)) return field.fail('a spec holds no address; write METHOD /path, and choose nodes with on');
  if (!path.startsWith('/')) return field.fail('not a valid request; write METHOD /path, such as GET /health');
  const method = METHODS.find((known) => known === writtenMethod.toUpperCase());
  if (method === undefined)
    return field.fail(`unknown method${didYouMean(writtenMethod, METHODS) || `; use one of ${METHODS.join(', ')}`}`);
  if (/\s/.test(withVariablePlaceholders(path))) return field.fail('a path cannot hold spaces; write %20, or put parameters under query');
  if (/(?<!\{)\{username\}/.test(path)) return field.fail('a variable of a spec has two braces; write {{username}}');
  return { method, path };
}

export function readRequest(
  step: Field,
  written: WrittenStep,
  defaultHeaders: Readonly<Record<string, string>>,
): RequestAction | undefined {
  const headers = { ...defaultHeaders, ...(written.headers === undefined ? {} : readHeaders(step.get('headers'))) };
  const body = readBody(step, written);
  const [bodyKey, ...extraBodyKeys] = BODY_KEYS.filter((key) => step.get(key).exists);
  for (const key of extraBodyKeys) step.get(key).failKey(`a request has one body, and this one has ${bodyKey} already`);
  const line = written.request === undefined ? undefined : readRequestLine(step.get('request'), written.request);
  if (line === undefined) return undefined;
  if (bodyKey !== undefined && (line.method === 'GET' || line.method === 'HEAD')) {
    step.get(bodyKey).failKey(`a ${line.method} request has no body. To test the response, put this under expect`);
  }
  return {
    kind: 'request',
    ...line,
    ...(Object.keys(headers).length === 0 ? {} : { headers }),
    ...(written.query === undefined ? {} : { query: asTexts(step.get('query')) }),
    ...omitUndefined({ body }),
  };
}
