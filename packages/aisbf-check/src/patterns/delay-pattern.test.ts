import { expect, it } from 'vitest';
import { delayPatternOf } from './delay-pattern.js';
import type { Sample } from './sample.js';

type Took = (nth: number) => number;

/** One request a second, every other one on a new connection. */
const series = (took: Took, sinceMs = 0): readonly Sample[] =>
  Array.from({ length: 20 }, (_, nth) => {
    const fromMs = sinceMs + 1000 * nth;
    return { key: '', kinds: [], failed: false, fromMs, toMs: fromMs + took(nth), isNewConnection: nth % 2 === 0 };
  });

const quick: Took = () => 10;
const DELAYS: readonly (readonly [string, Took])[] = [
  ['slow', () => 600],
  ['slow-to-connect', (nth) => (nth % 2 === 0 ? 600 : 10)],
  ['pauses', (nth) => (nth % 5 === 0 ? 600 : 10)],
];

it.each(DELAYS)('detects %s if other components are fast at the same time', (pattern, took) => {
  expect(delayPatternOf(series(took), series(quick))).toMatchObject({ pattern, ms: 600 });
});

it.each(DELAYS)('does not report %s if the others are equally slow, fast only at another time, or missing', (_, took) => {
  for (const others of [series(took), series(quick, 60_000), []]) expect(delayPatternOf(series(took), others)).toBeUndefined();
});

it.each<readonly [string, Took, Took]>([
  ['there are three', (nth) => (nth % 7 === 0 ? 600 : 10), quick],
  ['several requests wait for the same one', (nth) => (nth < 5 ? 5000 - 1000 * nth : 10), quick],
  ['others pause at other moments', (nth) => (nth % 5 === 0 ? 600 : 10), (nth) => (nth % 10 === 3 ? 600 : 10)],
])('does not report pauses if %s', (_, own, others) => {
  expect(delayPatternOf(series(own), series(others))).toBeUndefined();
});
