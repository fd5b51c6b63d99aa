import { expect, test } from 'vitest';
import { cpuWaitWithin } from './load-monitor.js';

const slices = [0, 500, 1000].map((fromMs) => ({ fromMs, toMs: fromMs + 500, loopDelayMs: 0, cpuWaitMs: 400 }));

test.each([
  { period: 'all three slices', fromMs: 0, toMs: 1500, waitedMs: 1200 },
  { period: 'one and a half slices', fromMs: 250, toMs: 1000, waitedMs: 600 },
  { period: 'a fifth of one slice', fromMs: 600, toMs: 700, waitedMs: 80 },
  { period: 'the time after the last slice', fromMs: 2000, toMs: 3000, waitedMs: 0 },
])('during $period, the process waited $waitedMs ms for a CPU', ({ fromMs, toMs, waitedMs }) =>
  expect(cpuWaitWithin(slices, fromMs, toMs)).toBeCloseTo(waitedMs),
);

test('a system that reports no CPU waits counts as not starved', () =>
  expect(cpuWaitWithin([{ fromMs: 0, toMs: 500, loopDelayMs: 900, cpuWaitMs: undefined }], 0, 500)).toBe(0));
