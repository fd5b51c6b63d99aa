import { uniformFloat64 } from 'pure-rand/distribution/uniformFloat64';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';

/** Returns a number in [0, 1). */
export type Random = () => number;

/** Returns a generator whose sequence depends only on the seed. */
export function seededRandom(seed: number): Random {
  const generator = xoroshiro128plus(seed);
  return () => uniformFloat64(generator);
}

/** Returns an integer from 0 to `below` - 1. */
export const drawNumber = (random: Random, below: number): number => Math.floor(random() * below);

export function drawOne<T>(random: Random, items: readonly T[]): T {
  const item = items[drawNumber(random, items.length)];
  if (item === undefined) throw new Error('Failed to draw: there is nothing to draw from. Please give at least one item.');
  return item;
}

/** Returns a shuffled copy (Fisher-Yates). */
export function shuffled<T>(random: Random, items: readonly T[]): readonly T[] {
  const result = [...items];
  for (let last = result.length - 1; last > 0; last -= 1) {
    const other = drawNumber(random, last + 1);
    const [one, two] = [result[last], result[other]];
    if (one !== undefined && two !== undefined) [result[last], result[other]] = [two, one];
  }
  return result;
}
