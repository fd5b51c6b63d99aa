import { describe, expect, it } from 'vitest';
import { failurePatternOf } from './failure-pattern.js';

type Admission = { readonly atMs: number; readonly rejected: boolean };

const followsRate = (requests: readonly Admission[]): boolean =>
  failurePatternOf(requests.map(({ atMs, rejected }) => ({ key: '', kinds: [], fromMs: atMs, toMs: atMs + 1, failed: rejected })))
    ?.pattern === 'by-rate';

/** The send times of a typical run: a burst of 24 requests, 16 with pauses between them, and a burst of 12. */
const MOMENTS = [
  ...Array.from({ length: 24 }, (_, nth) => nth * 6),
  ...Array.from({ length: 16 }, (_, nth) => 900 + nth * 170),
  ...Array.from({ length: 12 }, (_, nth) => 3500 + nth * 6),
];

function limited(burst: number, perSecond: number): readonly Admission[] {
  let [tokens, last] = [burst, 0];
  return MOMENTS.map((atMs) => {
    tokens = Math.min(burst, tokens + ((atMs - last) / 1000) * perSecond);
    last = atMs;
    if (tokens < 1) return { atMs, rejected: true };
    tokens -= 1;
    return { atMs, rejected: false };
  });
}

/** Returns a seeded generator of numbers in [0, 1). */
function numbers(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
}

describe('the pattern by-rate', () => {
  it.each([
    [2, 2],
    [5, 5],
    [10, 3],
    [12, 20],
  ])('is detected for a burst of %i and a rate of %i per second', (burst, perSecond) => {
    expect(followsRate(limited(burst, perSecond))).toBe(true);
  });

  it.each([0.2, 0.4, 0.6])('is rarely detected if a share of %f is rejected at random', (share) => {
    const wrong = Array.from({ length: 200 }, (_, seed) => {
      const random = numbers(seed + 1);
      return followsRate(MOMENTS.map((atMs) => ({ atMs, rejected: random() < share })));
    });
    expect(wrong.filter(Boolean).length).toBeLessThanOrEqual(2);
  });

  it('is not detected if no later request is accepted', () => {
    expect(followsRate(MOMENTS.map((atMs, nth) => ({ atMs, rejected: nth > 9 })))).toBe(false);
  });
});
