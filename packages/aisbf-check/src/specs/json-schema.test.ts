import { expect, it } from 'vitest';
import type { JsonSchema } from '../model/spec.js';
import { compileJsonSchema } from './json-schema.js';

it.each<[string, JsonSchema, unknown, unknown]>([
  ['draft 07', { $schema: 'http://json-schema.org/draft-07/schema#', items: [{ type: 'string' }] }, ['a', 1], [1]],
  ['draft 2019-09', { $schema: 'https://json-schema.org/draft/2019-09/schema', dependentRequired: { a: ['b'] } }, { a: 1, b: 1 }, { a: 1 }],
  ['draft 2020-12 without $schema', { prefixItems: [{ type: 'string' }] }, ['a', 1], [1]],
  ['a format and an extension', { format: 'date', 'x-owner': 'shop' }, '2027-01-31', 'tomorrow'],
  ['a schema that refers to itself', { type: 'object', properties: { next: { $ref: '#' } } }, { next: {} }, { next: 1 }],
  ['an $id', { $id: 'order', type: 'string' }, 'a', 1],
  ['the same $id again', { $id: 'order', type: 'number' }, 1, 'a'],
])('validates with %s', (_what, schema, fitting, violating) => {
  const validate = compileJsonSchema(schema);
  expect(validate(fitting)).toEqual([]);
  expect(validate(violating)).toHaveLength(1);
});

it('says where a value violates its schema', () => {
  const validate = compileJsonSchema({ properties: { id: { type: 'number' } }, additionalProperties: false });
  expect(validate({ id: 'a', note: 1 })).toEqual([
    { path: '', message: "must not have the property 'note'" },
    { path: '/id', message: 'must be of type number' },
  ]);
});

const numbers = (length: number) => Array.from({ length }, (_, index) => index);

it.each<[JsonSchema, string]>([
  [false, 'boolean schema is false'],
  [{ $schema: 'https://json-schema.org/draft/2020-12/schema', const: 1 }, 'must be 1'],
  [{ enum: numbers(10) }, 'must be one of 0, 1, 2, 3, 4, 5, 6, 7, 8, 9'],
  [{ enum: numbers(11) }, 'must be equal to one of the allowed values'],
  [{ format: 'date' }, 'must be a valid date'],
])('a text that violates %j gets the message "%s"', (schema, message) => {
  expect(compileJsonSchema(schema)('a')).toEqual([{ path: '', message }]);
});

it('rejects an unknown draft and a misspelt keyword', () => {
  expect(() => compileJsonSchema({ $schema: 'http://json-schema.org/draft-04/schema#' })).toThrow('must name draft');
  expect(() => compileJsonSchema({ requierd: [] })).toThrow('requierd');
});
