import { expect, test } from 'vitest';
import { isSecretValue, secrecyOf } from './secret-names.js';

test.each([
  { value: 'k'.repeat(33), isSecret: true },
  { value: 'k'.repeat(32), isSecret: false },
  { value: 'Zk3vQ9pL', isSecret: true },
  { value: 'Zk3vQ9p', isSecret: false },
  { value: '20260131', isSecret: false },
  { value: 'the key that was rotated in 2026, and is void', isSecret: false },
])('$value in the field "key" is a secret: $isSecret', ({ value, isSecret }) => {
  expect(isSecretValue(secrecyOf('key'), value)).toBe(isSecret);
});
