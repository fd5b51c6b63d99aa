import { expect, it } from 'vitest';
import { answered } from '../../testing/checks/outcomes.js';
import { httpRequest, observed } from '../../testing/report/a-view.js';
import { httpExchanges } from '../contracts/exchange.js';
import { detectConstantSlowness } from './slowness.js';

const responses = (fromMs: number, tookMs: number) =>
  httpExchanges(
    Array.from({ length: 6 }, (_, nth) => ({
      ...observed(httpRequest('n', { key: `GET / ${fromMs + nth}`, path: '/', bearer: { kind: 'none' } })),
      outcome: answered(200, { message: 'AISBF' }),
      atMs: fromMs + nth,
      durationMs: tookMs,
    })),
  );

it('a node is slow where another one is quick in the same seconds', () => {
  expect(detectConstantSlowness(responses(0, 900), responses(0, 5))).toMatchObject({ ms: 900, othersMs: 5 });
});

it('a busy start is not held against calm seconds later', () => {
  expect(detectConstantSlowness(responses(0, 900), [...responses(0, 800), ...responses(30_000, 5)])).toBeUndefined();
});
