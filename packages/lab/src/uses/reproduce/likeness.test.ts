import { range } from 'es-toolkit';
import { describe, expect, test } from 'vitest';
import { compareFailures, type Failure, hasFewOthers, hasMostFailures, similarityOf } from './likeness.js';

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

/** A failed chat of a rotation. `all` holds the errors of its members, if the run called each of them. */
const rotation = (last: string, { count = 2, all = '', signature = 'all-providers-failed' } = {}): Failure => ({
  id: 'specs/n1/alice/-/direct/bot',
  code: 'all-providers-failed',
  signature,
  error: last,
  members: count > 1 ? { count, last: last === 'cooldown' ? undefined : last, all: all === '' ? undefined : all.split(' ') } : undefined,
});

describe.each([false, true])('a rotation whose members all fail (intermittent: %s)', (varies) => {
  test.each([
    ['the same member fails last', rotation('401'), rotation('401'), true],
    ['the other member fails last', rotation('401', { all: '401 503' }), rotation('503', { all: '401 503' }), true],
    ['the other member fails last, and only the record knows both', rotation('401', { all: '401 503' }), rotation('503'), true],
    ['the other member fails last, and no run knows both', rotation('401'), rotation('503'), true],
    ['the lab has more members with the same error', rotation('401'), rotation('401', { count: 3 }), true],
    ['the recorded members were in cooldown after their errors', rotation('cooldown', { all: '401 503' }), rotation('503'), true],
    ['the recorded members were in cooldown after other errors', rotation('cooldown', { all: '401 503' }), rotation('404'), false],
    ['no recorded member had the error of the lab', rotation('401', { all: '401 503' }), rotation('429'), false],
    ['no member in the lab has the recorded error', rotation('401'), rotation('503', { all: '503' }), false],
    ['its only member has another error', rotation('401', { count: 1 }), rotation('503', { count: 1 }), false],
    ['the lab has other members with another error', rotation('401'), rotation('503', { count: 3 }), false],
    ['the lab tries no member', rotation('401'), rotation('', { count: 0 }), false],
    ['the lab lacks the rotation', rotation('401'), rotation('401', { count: 0, signature: 'route-unknown' }), false],
  ])('%s', (_name, recorded, inLab, matches) => {
    expect(compareFailures([{ ...recorded, varies }], [inLab], new Set()).shown.has(recorded.id)).toBe(matches);
  });
});

describe('a test that met a cooldown', () => {
  const id = 'specs/n1/alice/-/direct/bot';
  const error = (kind: string): Failure => ({ id, code: 'upstream-failed', status: 'fail', signature: '500', error: kind });
  const cooldown = (...after: readonly string[]): Failure => ({
    ...error('cooldown'),
    signature: '503',
    cooldownErrors: after.length === 0 ? undefined : after,
  });
  test.each([
    ['is shown by the error that started it', cooldown('400'), error('400'), true],
    ['is shown by a cooldown after that error', cooldown('400'), cooldown('400'), true],
    ['is not shown by another error', cooldown('400'), error('404'), false],
    ['is not shown by a cooldown after another error', cooldown('400'), cooldown('503'), false],
    ['is not shown by a test that passes', cooldown('400'), { ...error('400'), status: 'pass' }, false],
    ['that the run did not start is shown by a cooldown', cooldown(), cooldown(), true],
    ['that the run did not start is not shown by an error', cooldown(), error('400'), false],
  ] satisfies readonly [string, Failure, Failure, boolean][])('%s', (_name, recorded, inLab, matches) => {
    expect(compareFailures([{ ...recorded, varies: false }], [inLab], new Set()).shown.has(id)).toBe(matches);
  });
});
