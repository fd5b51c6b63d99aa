import { expect, test } from 'vitest';
import { minimalSubset } from './minimal-subset.js';

const items = Array.from({ length: 16 }, (_, at) => at);

test.each([
  ['nothing', []],
  ['one', [11]],
  ['two that are far apart', [2, 13]],
  ['three', [0, 7, 8]],
])('finds the minimal subset: %s', async (_, needed) => {
  const tried: number[] = [];
  const found = await minimalSubset(items, async (some) => {
    tried.push(some.length);
    return needed.every((item) => some.includes(item));
  });
  expect(found).toEqual(needed);
  expect(tried.length).toBeLessThan(100);
});
