import { expect, it } from 'vitest';
import { contextWithSpec } from '../../testing/specs/simulate.js';
import { capturesSecret } from './spec-of.js';

it.each([true, false])('a spec counts as capturing a secret if one capture has secret: %s', (isSecret) => {
  const { cluster } = contextWithSpec(
    `steps: [{ request: GET /x, capture: { a: a, b: { json: b, secret: ${isSecret} } } }, { request: GET /y }]`,
  );
  expect(capturesSecret(cluster, { check: 'specs', part: 's' })).toBe(isSecret);
});
