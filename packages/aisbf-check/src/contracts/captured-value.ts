import { compile, TreeInterpreter } from '@jmespath-community/jmespath';
import { uniq } from 'es-toolkit';
import { z } from 'zod';
import type { Response } from '../model/observation.js';
import type { Capture } from '../model/spec.js';
import { assembledStream } from './assembled-stream.js';
import { decodedBodies } from './body-texts.js';
import { responseView } from './http-response.js';
import { classifyChatResponse } from './meaning.js';
import { typedRows } from './typed-rows.js';
import { matchEach, orSlowPattern, SlowPatternError } from './user-pattern.js';

/** Returns the data that JMESPath expressions search: a JSON body, an assembled stream, the rows from SQL, or the keys or TTL from Redis. */
export function jsonIn(response: Response): unknown {
  if (response.kind === 'http') return assembledStream(response) ?? responseView(response).json;
  if (response.kind === 'sql') return typedRows(response);
  return response.kind === 'redis' ? (response.keys ?? response.ttl) : undefined;
}

const jsonSchema = z.json();

function sourceValue(from: Capture['from'], response: Response): z.output<typeof jsonSchema> {
  if (from.kind === 'header') return (response.kind === 'http' ? response.headers[from.name] : undefined) ?? null;
  if (from.kind !== 'json') {
    if (response.kind !== 'http') return null;
    return from.kind === 'body' ? response.body : (classifyChatResponse(responseView(response)).text ?? null);
  }
  try {
    const data = jsonSchema.parse(jsonIn(response));
    const found = TreeInterpreter.search(compile(from.expression), data);
    return jsonSchema.parse(found);
  } catch {
    // The body is not JSON, or the expression applies a function to a value of the wrong type. Either way the value is missing.
    return null;
  }
}

/** Like {@link capturedValue}, but tells a pattern that is too slow from one that does not match. */
export function tryCapture(from: Capture['from'], response: Response): z.output<typeof jsonSchema> | SlowPatternError {
  const value = sourceValue(from, response);
  const { pattern } = from;
  if (pattern === undefined || value === null) return value;
  return orSlowPattern(() => {
    const text = typeof value === 'string' ? value : JSON.stringify(value);
    // The first chunk of a stream may hold only the start of a value, so the assembled stream comes first.
    const assembled = from.kind === 'body' && response.kind === 'http' && assembledStream(response) ? decodedBodies(response) : [];
    const match = matchEach(pattern, uniq([...assembled, text, text.normalize()])).find(Boolean);
    const candidates = match && match.length > 1 ? match.slice(1) : match;
    // An empty match is no value: it would turn `DELETE /items/{{id}}` into another request.
    return candidates?.find((group) => group !== undefined) || null;
  });
}

export function capturedValue(from: Capture['from'], response: Response): z.output<typeof jsonSchema> {
  const value = tryCapture(from, response);
  return value instanceof SlowPatternError ? null : value;
}
