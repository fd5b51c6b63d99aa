import { expect, test } from 'vitest';
import { acceptedTokenLimit, tokenLimitIn } from './token-limit.js';

test.each([
  [512, 512],
  ['512', 512],
  ['512.0', 512],
  [true, 1],
  [0, undefined],
  [-1, undefined],
  ['-1', undefined],
])('nodes accept max_tokens %j, which limits the reply to %s', (value, limit) => {
  expect(acceptedTokenLimit.parse(value)).toBe(value);
  expect(tokenLimitIn({ max_tokens: value })).toBe(limit);
});

test.each([1.5, '', 'many', {}])('nodes reject max_tokens %j', (value) => {
  expect(acceptedTokenLimit.safeParse(value).success).toBe(false);
});
