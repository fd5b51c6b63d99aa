import { expect, test } from 'vitest';
import { valueMatching } from './samples.js';

test.each([
  [1, '👍'],
  [3, '👍😊x'],
])('a text of the length %i has whole characters', (equals, text) => {
  expect(valueMatching({ length: { equals } }, '👍😊')).toBe(text);
});
