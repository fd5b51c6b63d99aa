import { expect, it } from 'vitest';
import { seededRandom } from '../topology/seeded-random.js';
import { drawFromRanges } from './ranges.js';
import { knownFaults } from './registry.js';

it('draws the geometric mean without a seed, and any value of the range with one', () => {
  expect(drawFromRanges({ limit: [100, 10_000] })).toEqual({ limit: 1000 });
  const random = seededRandom(1);
  const values = Array.from({ length: 200 }, () => drawFromRanges({ limit: [100, 10_000] }, random)['limit'] ?? 0);
  expect(Math.min(...values)).toBeGreaterThanOrEqual(100);
  expect(Math.max(...values)).toBeLessThanOrEqual(10_000);
  expect(values.filter((value) => value < 1000).length).toBeGreaterThan(60);
});

it('every range of a fault spans at least a factor of four', () => {
  for (const { id, ranges } of knownFaults)
    for (const [name, [from, to]] of Object.entries(ranges)) expect(to / from, `${id} ${name}`).toBeGreaterThanOrEqual(4);
});
