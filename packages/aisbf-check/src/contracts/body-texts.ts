import { uniq } from 'es-toolkit';
import type { HttpResponse } from '../model/observation.js';
import { assembledStream } from './assembled-stream.js';
import { responseView } from './http-response.js';

const JSON_ESCAPE = /\\(?:u[\da-fA-F]{4}|["\\/bfnrt])/g;

const unescaped = (json: string): string => json.replace(JSON_ESCAPE, (sequence) => String(JSON.parse(`"${sequence}"`)));

/**
 * Returns the body as a client reads it: a stream assembled, and JSON without its escapes. The arguments of a tool call are JSON inside
 * JSON, so they need a second step. A text that equals the body is left out.
 */
export function decodedBodies(http: HttpResponse): readonly string[] {
  const assembled = assembledStream(http);
  if (assembled === undefined && responseView(http).json === undefined) return [];
  const decoded = unescaped(assembled === undefined ? http.body : JSON.stringify(assembled));
  return uniq([decoded, unescaped(decoded)]).filter((text) => text !== http.body);
}
