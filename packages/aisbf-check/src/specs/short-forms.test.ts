import { expect, it } from 'vitest';
import { failedKeyOf, specNameOf } from './short-forms.js';

it.each([
  ['consistency', 'consistency p', 'status'],
  ['latency', 'route r', 'maxLatencyMs'],
  ['route-matrix', 'route r', 'status'],
  ['node-health', undefined, 'status'],
])('a failure of %s is shown under the name %s, at the key %s', (check, name, key) => {
  const test = { check, route: 'r', part: 'p' };
  expect([specNameOf(test), failedKeyOf(test, 'status')]).toEqual([name, key]);
});
