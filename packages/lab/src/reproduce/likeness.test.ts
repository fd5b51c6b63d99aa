import { range } from 'es-toolkit';
import { expect, test } from 'vitest';
import { compareFailures, hasFewOthers, hasMostFailures, similarityOf } from './likeness.js';

const failures = (from: number, to: number, { identity = 'alice', signature = '403' } = {}) =>
  range(from, to).map((route) => ({ id: `route-matrix/n1/${identity}/r${route}/direct/-`, code: 'refused', signature }));

test.each([
  ['four fifths of the failures', failures(0, 8), false, true],
  ['fewer than four fifths', failures(0, 7), false, false],
  ['all failures and many others', failures(0, 13), false, false],
  ['the same tests with another response', failures(0, 10, { signature: '401' }), false, false],
  ['other tests, where failures are steady', failures(10, 20), false, false],
  ['other tests at a similar rate', failures(10, 18), true, true],
  ['a much lower rate', failures(10, 13), true, false],
  ['a much higher rate', failures(0, 20), true, false],
  ['the same rate with another token', failures(0, 10, { identity: 'ops' }), true, false],
])('compares 10 recorded failures with %s', (_name, inLab, varies, matches) => {
  const recorded = failures(0, 10).map((failure) => ({ ...failure, varies }));
  const passed = new Set([...failures(10, 20), ...failures(0, 20, { identity: 'ops' })].map(({ id }) => id));
  const likeness = similarityOf(recorded, compareFailures(recorded, inLab, passed));
  expect(hasMostFailures(likeness) && hasFewOthers(likeness)).toBe(matches);
});

test('keeps the count that the lab had, where it compares by rate', () => {
  const recorded = failures(0, 4).map((failure) => ({ ...failure, varies: true }));
  expect(similarityOf(recorded, compareFailures(recorded, failures(0, 1), new Set()))).toMatchObject({ seen: 1, of: 4 });
});
