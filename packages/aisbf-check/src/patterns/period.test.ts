import { describe, expect, it } from 'vitest';
import { periodOf } from './every-nth.js';
import { binomialCoefficient, fisherExactPValue } from './statistics.js';

const failing = (of: number, at: (position: number) => boolean): readonly boolean[] => Array.from({ length: of }, (_, index) => at(index));

describe('periodic failures', () => {
  it.each([
    [16, 2, 1],
    [18, 3, 2],
    [24, 4, 0],
    [24, 4, 3],
    [60, 11, 7],
  ])('are recognized among %i requests with period %i, starting at position %i', (of, every, first) => {
    expect(periodOf(failing(of, (index) => index % every === first))).toMatchObject({ every, first: first + 1 });
  });

  it.each<readonly [string, readonly boolean[]]>([
    ['nothing fails', failing(24, () => false)],
    ['everything fails', failing(24, () => true)],
    ['one failure of the pattern is missing', failing(24, (index) => index % 4 === 0 && index !== 8)],
    ['one extra request fails', failing(24, (index) => index % 4 === 0 || index === 5)],
    ['the pattern stops halfway', failing(24, (index) => index % 4 === 0 && index < 12)],
    ['the pattern begins late', failing(24, (index) => index % 4 === 0 && index > 4)],
    ['the pattern repeats so rarely that it may be chance', failing(20, (index) => index % 7 === 2)],
    ['consecutive requests fail', failing(24, (index) => index < 6)],
  ])('are not recognized if %s', (_what, failed) => {
    expect(periodOf(failed)).toBeUndefined();
  });

  it('have the stated probability, counted over all ways in which 5 of 20 requests can fail', () => {
    const regular = new Set(
      [2, 3, 4, 5, 6, 7, 8, 9, 10].flatMap((every) =>
        Array.from({ length: every }, (_, first) =>
          failing(20, (index) => index % every === first)
            .flatMap((hasFailed, index) => (hasFailed ? [index] : []))
            .join(),
        ),
      ),
    );
    let all = 0;
    let accidents = 0;
    const count = (failures: readonly number[]): void => {
      if (failures.length < 5) {
        for (let next = (failures.at(-1) ?? -1) + 1; next < 20; next += 1) count([...failures, next]);
        return;
      }
      all += 1;
      if (regular.has(failures.join())) accidents += 1;
    };
    count([]);
    expect(all).toBe(binomialCoefficient(20, 5));
    expect(periodOf(failing(20, (index) => index % 4 === 1))?.chance).toBe(accidents / all);
  });
});

describe('the probability that one group has more failures than another', () => {
  it('is the tail of the hypergeometric distribution', () => {
    // Fisher's tea: 3 of 4 against 1 of 4.
    expect(fisherExactPValue({ failed: 3, of: 4 }, { failed: 1, of: 4 })).toBeCloseTo(17 / 70, 10);
    expect(fisherExactPValue({ failed: 6, of: 24 }, { failed: 0, of: 18 })).toBeCloseTo(
      binomialCoefficient(24, 6) / binomialCoefficient(42, 6),
      10,
    );
  });

  it('is 1 if nothing failed, and high if both groups fail equally often', () => {
    expect(fisherExactPValue({ failed: 0, of: 24 }, { failed: 0, of: 18 })).toBe(1);
    expect(fisherExactPValue({ failed: 8, of: 24 }, { failed: 6, of: 18 })).toBeGreaterThan(0.5);
  });
});
