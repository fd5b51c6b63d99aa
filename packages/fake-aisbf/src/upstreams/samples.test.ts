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
