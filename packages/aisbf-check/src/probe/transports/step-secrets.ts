import { isPlainObject, mapValues } from 'es-toolkit';
import { capturedValue } from '../../contracts/captured-value.js';
import type { Outcome, Response } from '../../model/observation.js';
import type { HttpRequest, ProbeRequest, SqlRequest } from '../../model/probe-request.js';
import { replaceRedacted } from '../../model/redacted.js';
import type { Redactor } from '../../record/redact.js';

/*
 * A step of a user-written test can capture a secret from a response, such as a new token, and use it in a later step. Tests see only
 * redacted responses, so they hold a marker such as `[redacted:1a2b]` instead. The real value is put back just before a request is sent,
 * and the run record keeps the marker.
 */

/** Matches a marker that was URL-encoded as part of a path. */
const ENCODED_MARKER = /%5Bredacted%3A\w{1,16}%5D/g;

function restoreJson(value: unknown, redactor: Redactor): unknown {
  if (typeof value === 'string') return redactor.restore(value);
  if (Array.isArray(value)) return value.map((item) => restoreJson(item, redactor));
  return isPlainObject(value) ? mapValues(value, (item) => restoreJson(item, redactor)) : value;
}

/** Returns the request with the real values in place of the markers. The result must not be recorded. */
export function withSecretsInRequest(request: HttpRequest, redactor: Redactor): HttpRequest {
  if (request.step === undefined) return request;
  const { path, headers, body, form, rawBody } = request;
  const restore = (text: string): string => redactor.restore(text);
  // Line breaks are percent-encoded, because a header must not contain them.
  const restoreInHeader = (text: string): string =>
    replaceRedacted(text, (marker) => restore(marker).replace(/[\r\n]/g, encodeURIComponent));
  return {
    ...request,
    path: path.replace(ENCODED_MARKER, (marker) => encodeURIComponent(restore(decodeURIComponent(marker)))),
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

/** Replaces a secret with its marker in the response that it came from. The general redactor would skip a short secret. */
function withoutValue(response: Response, value: string, marker: string): Response {
  const hide = (text: string): string => (text === value ? marker : text);
  if (response.kind === 'sql')
    return { ...response, rows: response.rows.map((row) => mapValues(row, (cell) => (String(cell) === value ? marker : cell))) };
  if (response.kind === 'redis') return response.keys === undefined ? response : { ...response, keys: response.keys.map(hide) };
  if (response.kind !== 'http') return response;
  const quotedMarker = JSON.stringify(marker);
  // This matches a JSON string with its quotes, or a bare value such as a number.
  const jsonScalar = /"(?:[^"\\]|\\.)*"|[\w.+-]+/g;
  const isValue = (scalar: string): boolean => scalar === value || scalar === JSON.stringify(value);
  const body = response.body.replace(jsonScalar, (scalar) => (isValue(scalar) ? quotedMarker : scalar));
  return { ...response, headers: mapValues(response.headers, hide), body };
}

/** Returns all numbers and non-empty strings in a JSON value, as text. */
const scalarsIn = (value: unknown): readonly string[] => {
  if (typeof value === 'string' || typeof value === 'number') return value === '' ? [] : [String(value)];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(scalarsIn) : [];
};

/** Hides the values that a step captures as secrets, in this response and in all later ones. */
export function hideSecretCaptures({ step }: ProbeRequest, outcome: Outcome, redactor: Redactor): Outcome {
  if (step?.secretCaptures === undefined || outcome.kind !== 'answered') return outcome;
  let { answer } = outcome;
  const secrets = step.secretCaptures.flatMap(({ from }) => scalarsIn(capturedValue(from, outcome.answer)));
  for (const secret of secrets) answer = withoutValue(answer, secret, redactor.hide(secret));
  return { kind: 'answered', answer };
}
