import { expect, test } from 'vitest';
import { textMatching, valueOfSchema } from './samples.js';

test.each([
  ['^[Hh]ello( there)?!$', 'Hello there!'],
  ['\\b(yes|no)\\b', 'yes'],
  ['order \\d{4}\\.', 'order 1111.'],
  ['^[^a]$', undefined],
  ['[👍😊]', '👍'],
  ['^[👍😊]$', undefined],
  ['👍{2}', undefined],
  ['\ud83d', undefined],
])('the text for /%s/ is %j', (pattern, text) => {
  expect(textMatching(pattern)).toBe(text);
});

test('the value of a schema has each property, by its enum, bounds or type', () => {
  const properties = {
    topic: { enum: ['billing'] },
    score: { type: 'number', minimum: 5 },
    tags: { type: 'array', items: { type: 'string' } },
  };
  expect(valueOfSchema({ type: 'object', required: ['id'], properties })).toEqual({ topic: 'billing', score: 5, tags: ['text'], id: null });
});

test.each([
  ['^[👍😊]{2}$', '👍👍'],
  ['^a\\_b$', 'a_b'],
])("the value for a schema's pattern /%s/ is %j", (pattern, text) => {
  expect(valueOfSchema({ type: 'string', pattern })).toBe(text);
});

const NODE = { $ref: '#/$defs/node' };
const recursive = (next: object, required = ['next']) => ({ ...NODE, $defs: { node: { type: 'object', properties: { next }, required } } });

test.each<[string, object, unknown]>([
  ['an optional field', { anyOf: [{ type: 'integer' }, { type: 'null' }] }, 1],
  ['a fraction between two limits', { type: 'number', exclusiveMinimum: 0, exclusiveMaximum: 1 }, 0.5],
  ['a negative integer', { type: 'integer', exclusiveMaximum: 0 }, -1],
  ['an integer above a fraction', { type: 'integer', minimum: 1.5 }, 2],
  ['a multiple', { type: 'integer', exclusiveMinimum: 10, multipleOf: 5 }, 15],
  ['a tuple', { type: 'array', prefixItems: [{ type: 'string' }, { type: 'boolean' }] }, ['text', true]],
  ['a set', { type: 'array', items: { enum: ['a', 'b'] }, minItems: 2, uniqueItems: true }, ['a', 'b']],
  ['an empty list', { type: 'array', maxItems: 0 }, []],
  ['a map', { type: 'object', additionalProperties: { type: 'integer' }, minProperties: 1 }, { key1: 1 }],
  ['a pattern with a length', { type: 'string', pattern: '^[A-Z]+$', minLength: 3 }, 'AAA'],
  ['a limit beside a reference', { $ref: '#/$defs/a~1b', minimum: 3, $defs: { 'a/b': { type: 'integer' } } }, 3],
  ['a tree', recursive({ type: 'array', items: NODE }), { next: [] }],
  ['a linked list', recursive({ anyOf: [NODE, { type: 'null' }] }), { next: null }],
  ['an optional parent', recursive(NODE, []), {}],
])('the value of %s fits its schema', (_name, schema, value) => {
  expect(valueOfSchema(schema)).toEqual(value);
});

test.each<[string, object, unknown]>([
  ["a pattern in Python's syntax", { type: 'string', pattern: '(?P<id>a' }, 'text'],
  ['limits that exclude each other', { type: 'integer', minimum: 5, maximum: 1 }, 5],
  ['endless recursion', recursive(NODE), null],
  ['a missing definition', { $ref: '#/$defs/gone' }, null],
])('%s gives the best value', (_name, schema, value) => {
  expect(valueOfSchema(schema)).toEqual(value);
});

test('nested long lists give a value of limited size', () => {
  const listOf = (items: object) => ({ type: 'array', minItems: 1000, items });
  expect(JSON.stringify(valueOfSchema(listOf(listOf(listOf({ type: 'integer' }))))).length).toBeLessThan(100_000);
});
