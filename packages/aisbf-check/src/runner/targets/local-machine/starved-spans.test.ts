import { expect, test } from 'vitest';
import { type Slice, starvedSpans } from './starved-spans.js';

const slice = (fromMs: number, more: Partial<Slice> = {}): Slice => ({ fromMs, toMs: fromMs + 500, loopDelayMs: 0, cpuWaitMs: 0, ...more });

test('an idle machine has no starved periods', () => {
  expect(starvedSpans([slice(0, { loopDelayMs: 40, cpuWaitMs: 20 }), slice(500, { cpuWaitMs: undefined })])).toEqual([]);
});

test('event loop delays and long CPU waits give starved periods, and adjacent ones are merged', () => {
  const slices = [slice(0, { loopDelayMs: 600 }), slice(500, { cpuWaitMs: 450 }), slice(1000), slice(1500, { cpuWaitMs: 499 })];
  expect(starvedSpans(slices)).toEqual([
    [0, 1000],
    [1500, 2000],
  ]);
});
