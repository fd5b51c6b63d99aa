import { expect, it } from 'vitest';
import { get, node } from '../../../testing/probe/requests.js';
import { OwnLoad } from './own-load.js';

it.each([
  ['headers-timeout', 11_000, 'n1', '/api/models', true],
  ['headers-timeout', 11_000, 'n2', '/api/models', false],
  ['headers-timeout', 11_000, 'n1', '/health', false],
  ['closed', 2500, 'n1', '/health', true],
  ['closed', 5, 'n1', '/health', false],
] as const)('a read of n1 that ends with %s after %i ms, beside %s %s, is repeated: %s', (errorClass, tookMs, id, path, isRepeated) => {
  let nowMs = 0;
  const load = new OwnLoad(
    () => ['n1'],
    async () => true,
    () => nowMs,
  );
  load.begin(get(node(id), path));
  const end = load.begin(get(node('n1'), '/'));
  nowMs = tookMs;
  expect(end({ kind: 'unanswered', class: errorClass, message: '' })).toBe(isRepeated);
});
