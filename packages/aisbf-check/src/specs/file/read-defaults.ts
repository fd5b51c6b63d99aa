import type { z } from 'zod';
import { warnOfCutTexts } from './as-typed.js';
import type { Field } from './field.js';
import { readAssertions } from './read-assertions.js';
import { readHeaders } from './read-request.js';
import { defaultsSchema } from './spec-schema.js';

export interface Defaults {
  readonly field: Field;
  readonly values: z.output<typeof defaultsSchema>;
  readonly headers: Readonly<Record<string, string>>;
}

export function readDefaults(field: Field): Defaults {
  const validValues = field.exists ? field.readValidKeys(defaultsSchema) : undefined;
  const values = validValues ?? {};
  // This call only reports mistakes, so that they are found even in a default expectation that no step uses.
  readAssertions(field.get('expect'));
  warnOfCutTexts(field.get('headers'));
  return { field, values, headers: values.headers === undefined ? {} : readHeaders(field.get('headers')) };
}
