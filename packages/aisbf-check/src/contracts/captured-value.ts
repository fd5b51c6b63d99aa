import { compile, TreeInterpreter } from '@jmespath-community/jmespath';
import { z } from 'zod';
import type { Response } from '../model/observation.js';
import type { Capture } from '../model/spec.js';
import { responseView } from './http-response.js';

/** Returns what JMESPath expressions of a step apply to: the JSON body, the rows, the keys or the TTL. It is undefined for any other body. */
export function jsonIn(response: Response): unknown {
  if (response.kind === 'http') return responseView(response).json;
  if (response.kind === 'sql') return response.rows;
  return response.kind === 'redis' ? (response.keys ?? response.ttl) : undefined;
}

const json = z.json();

/** Returns the value that a capture reads from a response, or null if there is none. */
export function capturedValue(from: Capture['from'], response: Response): z.output<typeof json> {
  if (from.kind === 'header') return (response.kind === 'http' ? response.headers[from.name] : undefined) ?? null;
  try {
    return json.parse(TreeInterpreter.search(compile(from.expression), json.parse(jsonIn(response))));
  } catch {
    // The body is not JSON, or a function of the expression does not fit its types. Either way the value is missing.
    return null;
  }
}
