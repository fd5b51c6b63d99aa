import { expect, it } from 'vitest';
import { catalogue } from '../findings/catalogue.js';
import { orderOf } from './outranks.js';

it('a finding outranks those below it, and what they outrank', () => {
  const outranks = orderOf({ exact: ['vague'], vague: ['vaguer'] });
  expect([outranks('exact', 'vaguer'), outranks('vaguer', 'exact'), outranks('exact', 'exact')]).toEqual([true, false, false]);
});

it('no finding outranks itself in the end', () => {
  expect(() => orderOf({ a: ['b'], b: ['c'], c: ['a'] })).toThrow(
    'Failed to order findings: a outranks b outranks c outranks a. Please remove one of these from the front matter of their pages.',
  );
});

it('pages name findings that there are', () => {
  const named = Object.values(catalogue).flatMap(({ outranks = [] }) => outranks);
  expect(named.filter((id) => !(id in catalogue))).toEqual([]);
});
