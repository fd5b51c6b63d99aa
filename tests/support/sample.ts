import { seededRandom } from '../../packages/lab/src/spec/seeded-random.js';

/** Returns true in the nightly run (`AISBF_CHECK_SAMPLE=all`), which takes every case. Other runs draw a sample by their seed. */
export const takesAllCases = (): boolean => process.env['AISBF_CHECK_SAMPLE'] === 'all';

/**
 * Draws `count` items by the seed and keeps their order. A nightly run takes all items. Different seeds cover all items over time, so print
 * the seed with the sample.
 */
export function drawSample<T>(items: readonly T[], count: number, seed: number): readonly T[] {
  if (takesAllCases() || items.length <= count) return items;
  const random = seededRandom(seed);
  return items
    .map((one, index) => ({ one, index, at: random() }))
    .toSorted((left, right) => left.at - right.at)
    .slice(0, count)
    .toSorted((left, right) => left.index - right.index)
    .map(({ one }) => one);
}

/** Returns how many cases this run takes, for the name of a suite. */
export const sampleText = (taken: number, of: number, seed: number): string => `${taken} of ${of}, AISBF_CHECK_SEED=${seed}`;
