import { expect, it } from 'vitest';
import { areStaggered, detectPermanentStop } from './outages.js';

const series = (marks: string, durationMs: number) =>
  [...marks].map((mark, at) => ({ key: '', kinds: [], failed: mark === 'x', fromMs: 10 * at, toMs: 10 * at + durationMs }));

it.each([
  ['...xxx', true],
  ['..x.xx', false],
  ['..xx..', false],
  ['.....x', false],
  ['......', false],
])('%s is a lasting outage: %s', (marks, expected) => {
  for (const durationMs of [0, 5]) expect(detectPermanentStop(series(marks, durationMs)) !== undefined).toBe(expected);
});

it.each([
  [[5000, 1000, 3000], true],
  [[1000, 1020, 5000], false],
  [[1000], false],
])('failures that begin at %j come one after the other: %s', (begins, expected) => {
  expect(areStaggered(begins)).toBe(expected);
});
