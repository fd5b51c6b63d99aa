import { expect, test } from 'vitest';
import { readBehaviour } from './behave-option.js';

test.each([
  ['429', { behaviour: { kind: 'status', status: 429 } }],
  ['429:7', { behaviour: { kind: 'status', status: 429, retryAfter: 7 } }],
  ['alpha=503', { provider: 'alpha', behaviour: { kind: 'status', status: 503 } }],
  ['slow:3000', { behaviour: { kind: 'slow', ms: 3000 } }],
  ['beta=hang', { provider: 'beta', behaviour: { kind: 'hang' } }],
  ['broken-json', { behaviour: { kind: 'broken-json' } }],
  ['same-text:a=b: c', { behaviour: { kind: 'same-text', text: 'a=b: c' } }],
])('--behave %s', (text, expected) => {
  expect(readBehaviour(text)).toEqual(expected);
});

test.each(['', '200', '429:soon', 'slow', 'slow:soon', 'slowly', 'alpha='])('--behave %j is refused', (text) => {
  expect(() => readBehaviour(text)).toThrow('It is not a known behaviour.');
});

test('a misspelt --behave names the nearest one', () => {
  expect(() => readBehaviour('alpha=broken_json')).toThrow('Did you mean broken-json?');
});
