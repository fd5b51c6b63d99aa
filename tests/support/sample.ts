import { seededRandom } from '../../packages/lab/src/spec/seeded-random.js';

/** Returns true in the nightly run (`AISBF_CHECK_SAMPLE=all`), which takes every case. Other runs draw a sample by their seed. */
export const isWhole = (): boolean => process.env['AISBF_CHECK_SAMPLE'] === 'all';

/**
 * So many of these, drawn by the seed, in their own order; all of them in a nightly run. Another seed draws others, so that in time a gate
 * sees them all. Print the seed beside what was drawn.
 */
export function drawn<T>(from: readonly T[], count: number, seed: number): readonly T[] {
  if (isWhole() || from.length <= count) return from;
  const random = seededRandom(seed);
  return from
    .map((one, index) => ({ one, index, at: random() }))
    .toSorted((left, right) => left.at - right.at)
    .slice(0, count)
    .toSorted((left, right) => left.index - right.index)
    .map(({ one }) => one);
}

/** Returns how many cases this run takes, for the name of a suite. */
export const sampleText = (taken: number, of: number, seed: number): string => `${taken} of ${of}, AISBF_CHECK_SEED=${seed}`;
