import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { EventLoopStalls } from '../../packages/aisbf-check/src/runner/transports/stores/event-loop-stalls.js';

test('a stall of this process is reported once, however soon after the last reading it began', async () => {
  const pauses = new EventLoopStalls();
  try {
    await sleep(20);
    pauses.takeLongestMs();
    const from = performance.now();
    while (performance.now() - from < 300);
    await sleep(1);
    const taken = performance.now();
    expect(pauses.takeLongestMs()).toBeGreaterThan(250);
    expect(pauses.takeLongestMs()).toBeLessThanOrEqual(performance.now() - taken);
  } finally {
    pauses.stop();
  }
});
