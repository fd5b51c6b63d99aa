import { compile, TreeInterpreter } from '@jmespath-community/jmespath';
import { z } from 'zod';
import type { Response } from '../model/observation.js';
import type { Capture } from '../model/spec.js';
import { responseView } from './http-response.js';
import { typedRows } from './typed-rows.js';

// A step of a user-defined test can capture a value from its response for later steps: a header, or the result of a JMESPath expression.

/** Returns the data that JMESPath expressions search: a JSON body, the rows from SQL, or the keys or TTL from Redis. Otherwise undefined. */
export function jsonIn(response: Response): unknown {
  if (response.kind === 'http') return responseView(response).json;
  if (response.kind === 'sql') return typedRows(response);
  return response.kind === 'redis' ? (response.keys ?? response.ttl) : undefined;
}

const jsonSchema = z.json();

/** Returns the value that a capture reads from a response, or null if there is none. */
export function capturedValue(from: Capture['from'], response: Response): z.output<typeof jsonSchema> {
  if (from.kind === 'header') return (response.kind === 'http' ? response.headers[from.name] : undefined) ?? null;
  try {
    const data = jsonSchema.parse(jsonIn(response));
    const found = TreeInterpreter.search(compile(from.expression), data);
    return jsonSchema.parse(found);
  } catch {
    // The body is not JSON, or the expression applies a function to a value of the wrong type. Either way the value is missing.
    return null;
  }
}
