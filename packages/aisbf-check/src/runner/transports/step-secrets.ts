import { isPlainObject, mapValues } from 'es-toolkit';
import type { HttpRequest, SqlRequest } from '../../model/probe-request.js';
import { replaceRedacted } from '../../model/redacted.js';
import type { Redactor } from '../../record/redact.js';

/*
 * A step of a spec can capture a secret from a response, such as a new token, and use it in a later step. Specs see only
 * redacted responses, so they hold a marker such as `[redacted:1a2b]` instead. The real value is put back just before a request is sent,
 * and the run record keeps the marker. The same holds for a secret in the spec's own request.
 */

/** Matches a marker that was URL-encoded as part of a path. */
const ENCODED_MARKER = /%5Bredacted%3A\w{1,16}%5D/g;

function restoreJson(value: unknown, redactor: Redactor): unknown {
  if (typeof value === 'string') return redactor.restoreValue(value);
  if (Array.isArray(value)) return value.map((item) => restoreJson(item, redactor));
  if (!isPlainObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [redactor.restore(key), restoreJson(item, redactor)]));
}

/** Returns the request with the real values in place of the markers. The result must not be recorded. */
export function withSecretsInRequest(request: HttpRequest, redactor: Redactor): HttpRequest {
  if (request.step === undefined) return request;
  const { path, headers, body, form, rawBody } = request;
  const restore = (text: string): string => redactor.restore(text);
  // Line breaks are percent-encoded, because a header must not contain them.
  const restoreInHeader = (text: string): string =>
    replaceRedacted(text, (marker) => restore(marker).replace(/[\r\n]/g, encodeURIComponent));
  const restoreInPath = (text: string): string =>
    replaceRedacted(text, (marker) => restore(marker).replace(/[^!-~]|#/gu, encodeURIComponent));
  return {
    ...request,
    path: restoreInPath(path).replace(ENCODED_MARKER, (marker) => encodeURIComponent(restore(decodeURIComponent(marker)))),
    body: restoreJson(body, redactor),
    ...(headers && { headers: mapValues(headers, restoreInHeader) }),
    ...(form && { form: mapValues(form, (value) => (typeof value === 'string' ? restore(value) : value)) }),
    ...(rawBody && { rawBody: rawBody.map((part) => (typeof part === 'string' ? restore(part) : part)) }),
  };
}

/** Returns the statement as it goes to MySQL. The result must not be recorded. */
export function withSecretsInStatement(request: SqlRequest, redactor: Redactor): SqlRequest {
  if (request.step === undefined) return request;
  return { ...request, params: request.params.map((value) => (typeof value === 'string' ? redactor.restore(value) : value)) };
}
