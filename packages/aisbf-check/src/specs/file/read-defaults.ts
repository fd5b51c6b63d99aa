import type { z } from 'zod';
import type { Field } from './field.js';
import { readAssertions } from './read-expect.js';
import { readHeaders } from './read-request.js';
import { defaultsSchema } from './spec-schema.js';

/** The `defaults` key of a spec file. It is read once and applies to all specs in the file. */
export interface Defaults {
  readonly field: Field;
  readonly values: z.output<typeof defaultsSchema>;
  readonly headers: Readonly<Record<string, string>>;
}

export function readDefaults(field: Field): Defaults {
  const values = (field.exists ? field.readValidKeys(defaultsSchema) : undefined) ?? {};
  // A mistake in a default is reported even if no step uses that default.
  readAssertions(field.get('expect'));
  return { field, values, headers: values.headers === undefined ? {} : readHeaders(field.get('headers')) };
}
