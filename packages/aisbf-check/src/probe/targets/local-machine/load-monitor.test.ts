import { expect, test } from 'vitest';
import { waitedWithin } from './load-monitor.js';

const slices = [0, 500, 1000].map((fromMs) => ({ fromMs, toMs: fromMs + 500, delayMs: 0, waitedMs: 400 }));

test.each([
  [0, 1500, 1200],
  [250, 1000, 600],
  [600, 700, 80],
  [2000, 3000, 0],
])('from %i to %i ms: %i ms without a processor', (from, to, waited) => expect(waitedWithin(slices, from, to)).toBeCloseTo(waited));

test('a system that reports no CPU waits counts as not starved', () =>
  expect(waitedWithin([{ fromMs: 0, toMs: 500, delayMs: 900, waitedMs: undefined }], 0, 500)).toBe(0));
