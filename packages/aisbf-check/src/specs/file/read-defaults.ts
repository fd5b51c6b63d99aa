import type { z } from 'zod';
import type { Spec } from '../../model/spec.js';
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

/** Warns of each default that no spec of its file can use. */
export function warnOfUnusedDefaults({ field }: Defaults, specs: readonly Spec[]): void {
  const expect = field.get('expect');
  for (const key of expect.keys.filter((one) => !field.source.usedDefaults.has(one)))
    expect.get(key).warn('tests nothing; it fits no step of this file');
  const kinds = new Set(specs.flatMap(({ steps, cleanup }) => [...steps, ...cleanup]).map(({ action }) => action.kind));
  if (field.get('headers').exists && !kinds.has('request')) field.get('headers').warn('has no effect; it applies to request steps only');
  if (field.get('cache').exists && !kinds.has('chat')) field.get('cache').warn('has no effect; it applies to chat steps only');
}
