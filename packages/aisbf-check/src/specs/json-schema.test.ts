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

// Pydantic 2.14 and Zod 4.7 both give these results.
it.each([
  [0.01, [19.99, 0.07, -4.35, 0.1 + 0.2, 123_456_789_012.34], [19.995, 19.990_000_01, 12_345_678.915]],
  [5, [0, 10], [7, 10.000_001]],
  [1e9, [2e9], [1, 5e8]],
  [1e-8, [3e-8, 0.123_456_78], [1.5e-8]],
])('multipleOf %d accepts %j, and rejects %j', (multipleOf, fitting, violating) => {
  const validate = compileJsonSchema({ multipleOf });
  expect([...fitting, 'no number'].flatMap(validate)).toEqual([]);
  expect(violating.flatMap(validate)).toEqual(violating.map(() => ({ path: '', message: `must be multiple of ${multipleOf}` })));
});

it('refuses a multipleOf of 0', () => {
  expect(() => compileJsonSchema({ multipleOf: 0 })).toThrow('multipleOf');
});

it.each([
  [String.raw`^[A-Z]+\-\d+$`, 'AB-12', '12'],
  [String.raw`^https\:\/\/a\_b\ \@\'`, "https://a_b @'", 'https://a b'],
  [String.raw`^[a\-z]$`, '-', 'b'],
  [String.raw`^\p{L}+\-.$`, 'Köln-📦', 'p{L}-1'],
  [String.raw`^a\\d\.\:$`, String.raw`a\d.:`, String.raw`a\dx:`],
  [String.raw`^[\w-.]+$`, 'a-.', 'a b'],
])('the pattern %s accepts %s, and rejects %s', (pattern, fitting, violating) => {
  const validate = compileJsonSchema({ pattern });
  expect(validate(fitting)).toEqual([]);
  expect(validate(violating)).toEqual([{ path: '', message: `must match pattern "${pattern}"` }]);
});

it.each([String.raw`\Aa\z`, '^[[:alpha:]]$', String.raw`[\p{L}-.]`, '(a'])('refuses the pattern %s instead of misreading it', (pattern) => {
  expect(() => compileJsonSchema({ pattern })).toThrow('Invalid regular expression');
});
