import { expect, it } from 'vitest';
import { orderOf } from './outranks.js';

it('a finding outranks those below it, and what they outrank', () => {
  const outranks = orderOf({ exact: ['vague'], vague: ['vaguer'] });
  expect([outranks('exact', 'vaguer'), outranks('vaguer', 'exact'), outranks('exact', 'exact')]).toEqual([true, false, false]);
});

it('no finding outranks itself in the end', () => {
  expect(() => orderOf({ a: ['b'], b: ['c'], c: ['a'] })).toThrow(
    'Failed to order findings: a outranks b outranks c outranks a. Please remove one of these from their definitions.',
  );
});
