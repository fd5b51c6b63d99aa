import { isNestedTooDeeply, MAX_JSON_LEVELS, parseJson } from '../model/json-text.js';
import type { HttpResponse, Observation } from '../model/observation.js';
import { memoizePerObject } from '../model/once.js';
import type { ResponseView } from './response-view.js';

function tryParseBody(text: string): { readonly json?: unknown } {
  try {
    const json = parseJson(text);
    return { json };
  } catch {
    // A body that is not JSON, or is nested too deeply, is no error here. Callers see that `json` is absent.
    return {};
  }
}

export const mayBeJsonContentType = (contentType: string): boolean => contentType === '' || /[/+]json\b/i.test(contentType);

/** A body that is incomplete or has another content type is not parsed, even if it looks like JSON. */
export const responseView: (response: HttpResponse) => ResponseView = memoizePerObject((response) => {
  const { status, headers, body, incomplete, isProviders404 } = response;
  const contentType = headers['content-type'] ?? '';
  const shouldParse = incomplete !== true && mayBeJsonContentType(contentType);
  return { status, contentType, body, ...(shouldParse ? tryParseBody(body) : {}), ...(isProviders404 && { isProviders404 }) };
});

/** Returns the size of the body as it was received. If the record keeps only a part of a long body, `whole` has the original size. */
export const bodyBytes = ({ body, whole }: HttpResponse): number => whole?.bytes ?? Buffer.byteLength(body);

/** Describes a body in a few words, such as `text/html, 1200 bytes`. */
export function describeResponseBody(response: HttpResponse): string {
  const { headers, body, incomplete } = response;
  const encoding = headers['content-encoding'];
  const words = [headers['content-type'] ?? 'no content type', ...(encoding === undefined ? [] : [`encoded as ${encoding}`])];
  const size = body === '' ? 'empty' : `${bodyBytes(response)} bytes`;
  const isDeep = mayBeJsonContentType(headers['content-type'] ?? '') && isNestedTooDeeply(body);
  const levels = isDeep ? [`nested deeper than ${MAX_JSON_LEVELS} levels`] : [];
  return [...words, size, ...levels, ...(incomplete === true ? ['incomplete'] : [])].join(', ');
}

/** Returns the HTTP response of an observation, if it has one. */
export function httpResponseOf(observation: Observation | undefined): HttpResponse | undefined {
  const outcome = observation?.outcome;
  return outcome?.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer : undefined;
}
