import { uniformFloat64 } from 'pure-rand/distribution/uniformFloat64';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';
import { expect, it } from 'vitest';
import type { PatternName } from '../model/pattern-name.js';
import { failurePatternOf } from './failure-pattern.js';
import type { Sample } from './sample.js';

type Fails = (one: Sample, nth: number) => boolean;

/** A typical run: 15 bursts of 4 requests, then 60 sequential ones with a long pause before every 15th. */
const RUN = Array.from({ length: 120 }, (_, nth): Sample => {
  const fromMs = nth < 60 ? 50 * Math.floor(nth / 4) : 50 * nth + 2000 * Math.floor(nth / 15);
  const [kinds, bytes] = nth % 7 < 2 ? [['writes'], nth % 28 === 1 ? 50_000 : 100] : [['reads'], 0];
  return { key: '', fromMs, toMs: fromMs + 20, failed: false, kinds, bytes, isNewConnection: nth % 11 < 4 };
});

const patternOf = (fails: Fails, errorText = 'HTTP 503', run = RUN) =>
  failurePatternOf(run.map((one, nth) => ({ ...one, errorText, failed: fails(one, nth) })))?.pattern;

const isAfterPause: Fails = (_, nth) => nth >= 60 && nth % 15 === 0;
const isInBurst: Fails = (_, nth) => nth < 60 && [1, 2, 4].includes((nth * nth) % 7) && nth % 3 > 0;

it.each<readonly [PatternName, Fails]>([
  ['always', () => true],
  ['stopped', (_, nth) => nth > 70],
  ['outages', (_, nth) => nth % 50 > 35],
  ['every-nth', (_, nth) => nth % 4 === 2],
  ['by-kind', ({ kinds }) => kinds.includes('writes')],
  ['by-size', ({ bytes = 0 }) => bytes > 8000],
  ['by-load', isInBurst],
  ['by-worker', (one, nth) => one.isNewConnection === true && nth % 3 === 0],
  ['after-idling', isAfterPause],
])('%s is recognised', (pattern, fails) => {
  expect(patternOf(fails)).toBe(pattern);
});

it.each<readonly [PatternName, string, Fails]>([
  ['always', 'one request passes', (_, nth) => nth !== 50],
  ['some', 'none fails', () => false],
  ['stopped', 'it comes back', (_, nth) => nth > 70 && nth < 119],
  ['stopped', 'only the last request fails', (_, nth) => nth === 119],
  ['stopped', 'the last fails after a success that followed other failures', (_, nth) => nth === 119 || nth === 20 || nth === 21],
  ['outages', 'two requests in a row fail', (_, nth) => nth === 80 || nth === 81],
  ['every-nth', 'one turn passes', (_, nth) => nth % 4 === 2 && nth !== 90],
  ['by-kind', 'half of that kind passes', (_, nth) => nth % 7 === 0],
  ['by-size', 'as large ones pass', ({ bytes = 0 }, nth) => bytes > 8000 && nth < 60],
  ['by-size', 'every small body fails', ({ bytes = 0 }) => bytes > 0],
  ['by-load', 'single requests fail too', (one, nth) => isInBurst(one, nth % 60)],
  ['by-load', 'one outage falls into the bursts', (_, nth) => nth > 20 && nth < 40],
  ['by-rate', 'one outage follows the first requests', (_, nth) => nth > 20 && nth < 60],
  ['by-worker', 'every new connection fails', (one) => one.isNewConnection === true],
  ['after-idling', 'one fails without a pause', (one, nth) => isAfterPause(one, nth) || nth === 70],
  ['after-idling', 'only two fail', (one, nth) => isAfterPause(one, nth) && nth < 90],
])('%s is not reported if %s', (pattern, _, fails) => {
  expect(patternOf(fails)).not.toBe(pattern);
});

it.each([0.05, 0.2, 0.5])('a share of %f that fails by chance gets another pattern in at most 3 of 100 runs', (share) => {
  const generator = xoroshiro128plus(1);
  const found = Array.from({ length: 200 }, () => patternOf(() => uniformFloat64(generator) < share) ?? 'some');
  expect(found.filter((pattern) => pattern !== 'some').length).toBeLessThanOrEqual(6);
});

it('the error text overrides a pattern that the timing suggests', () => {
  expect([isAfterPause, isInBurst].map((fails) => patternOf(fails, 'HTTP 503 "no healthy upstream"'))).toEqual(['some', 'some']);
  expect(patternOf(isAfterPause, 'HTTP 429')).toBe('by-rate');
});
