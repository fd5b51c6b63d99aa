import { expect, it } from 'vitest';
import { allVariations, findVariation } from '../../../packages/lab/src/variations/registry.js';
import { type VariationPlan, variationCaseName, variationCases } from './plan.js';

const plan: VariationPlan = { nodeKind: 'fake', seed: 7, variations: [], faults: [], pairs: 150 };
const cases = variationCases(plan);

it('plans each variation alone and in a pair, and no case twice', () => {
  const paired = cases.filter(({ fault }) => fault !== undefined);
  expect(new Set(cases.map(variationCaseName)).size).toBe(allVariations.length + 150);
  expect(new Set(paired.map(({ variation }) => variation)).size).toBe(allVariations.length);
});

it('picks no fault that a variation masks or excludes', () => {
  const some = variationCases({ ...plan, variations: ['cache-off', 'api-only'], faults: ['ttl-too-long', 'balancer-hangs'] });
  expect(some.map(variationCaseName).toSorted()).toEqual(['api-only', 'api-only+ttl-too-long', 'cache-off', 'cache-off+balancer-hangs']);
});

it('keeps the cases of a variation when others are added, and changes them with the seed', () => {
  const narrowed = { ...plan, variations: ['canary'], pairs: 1 };
  expect(cases).toEqual(expect.arrayContaining([...variationCases(narrowed)]));
  expect(variationCases({ ...narrowed, seed: 8 })).not.toEqual(variationCases(narrowed));
});

it('samples only supported variations for released nodes', () => {
  const some = variationCases({ ...plan, nodeKind: 'real', sample: 80, pairs: 0 });
  expect(some.filter(({ variation }) => findVariation(variation).fakeOnly === undefined)).toHaveLength(80);
});
