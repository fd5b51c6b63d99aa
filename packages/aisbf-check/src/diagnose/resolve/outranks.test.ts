import { expect, it } from 'vitest';
import { transitiveOrderOf } from './outranks.js';

it('makes the order transitive', () => {
  const outranks = transitiveOrderOf({ exact: ['vague'], vague: ['vaguer'] });
  expect([outranks('exact', 'vaguer'), outranks('vaguer', 'exact'), outranks('exact', 'exact')]).toEqual([true, false, false]);
});

it('rejects a cycle', () => {
  expect(() => transitiveOrderOf({ a: ['b'], b: ['c'], c: ['a'] })).toThrow(
    'Failed to order findings: a outranks b outranks c outranks a. Please remove one of these from their definitions.',
  );
});
