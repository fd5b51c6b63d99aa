import { expect, test } from 'vitest';
import { type Slice, starvedSpans } from './starved-spans.js';

const slice = (fromMs: number, more: Partial<Slice> = {}): Slice => ({ fromMs, toMs: fromMs + 500, delayMs: 0, waitedMs: 0, ...more });

test('a free machine has none', () => {
  expect(starvedSpans([slice(0, { delayMs: 40, waitedMs: 20 }), slice(500, { waitedMs: undefined })])).toEqual([]);
});

test('late timers and long waits for a processor, neighbours joined', () => {
  const slices = [slice(0, { delayMs: 600 }), slice(500, { waitedMs: 450 }), slice(1000), slice(1500, { waitedMs: 499 })];
  expect(starvedSpans(slices)).toEqual([
    [0, 1000],
    [1500, 2000],
  ]);
});
