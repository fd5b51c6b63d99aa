import { expect, test } from 'vitest';
import { type Slice, starvedSpans } from './starved-spans.js';

const slice = (fromMs: number, more: Partial<Slice> = {}): Slice => ({ fromMs, toMs: fromMs + 500, delayMs: 0, waitedMs: 0, ...more });

test('an idle machine has no starved periods', () => {
  expect(starvedSpans([slice(0, { delayMs: 40, waitedMs: 20 }), slice(500, { waitedMs: undefined })])).toEqual([]);
});

test('event loop delays and long CPU waits give starved periods, and adjacent ones are merged', () => {
  const slices = [slice(0, { delayMs: 600 }), slice(500, { waitedMs: 450 }), slice(1000), slice(1500, { waitedMs: 499 })];
  expect(starvedSpans(slices)).toEqual([
    [0, 1000],
    [1500, 2000],
  ]);
});
