import { performance } from 'node:perf_hooks';
import { expect, test } from 'vitest';
import { LoadMonitor } from '../../packages/aisbf-check/src/runner/targets/local-machine/load-monitor.js';

const BLOCKED_MS = 900;

test.each([50, 495])('a stall of the process after %i ms is recorded with its time', async (afterMs) => {
  const started = performance.now();
  const now = () => performance.now() - started;
  const watch = new LoadMonitor(now);
  await new Promise((resolve) => setTimeout(resolve, afterMs));
  // The wait itself may end late on a busy machine, so the stand-still is measured from here.
  const fromMs = now();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, BLOCKED_MS);
  const toMs = now();
  await new Promise((resolve) => setTimeout(resolve, 50));
  const { loopDelayMs, starved, cores } = watch.close();
  expect(loopDelayMs.max).toBeGreaterThan(BLOCKED_MS / 2);
  expect(starved.some(([from, to]) => from <= fromMs && to >= toMs)).toBe(true);
  expect(cores).toBeGreaterThan(0);
});

test('a stall right after the start of a slice is recorded', async () => {
  const started = performance.now();
  const watch = new LoadMonitor(() => performance.now() - started);
  // Timers of equal length fire in the order of their creation, so the monitor closes its slice first.
  await new Promise((resolve) => setTimeout(() => setImmediate(resolve), 500));
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, BLOCKED_MS);
  const duringMs = performance.now() - started - BLOCKED_MS / 2;
  await new Promise((resolve) => setTimeout(resolve, 50));
  expect(watch.close().starved.filter(([from, to]) => from < duringMs && to > duringMs)).toHaveLength(1);
});

test('counts lost connections and local failures', () => {
  const watch = new LoadMonitor(() => 0);
  watch.record({ kind: 'unanswered', class: 'reset', message: '' }, 1);
  watch.record({ kind: 'unanswered', class: 'refused', message: '' }, 1);
  watch.record({ kind: 'unanswered', class: 'observer', message: 'EMFILE' }, 3);
  expect(watch.close()).toMatchObject({ lostConnections: 1, ownFailures: 3 });
});

test("the tool's own work between probes is no sign of a busy machine", async () => {
  const watch = new LoadMonitor(() => performance.now());
  await new Promise((resolve) => setTimeout(resolve, 30));
  const duringMs = watch.runUnmeasured(() => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, BLOCKED_MS);
    return performance.now() - 1;
  });
  await new Promise((resolve) => setTimeout(resolve, 30));
  expect(watch.close().starved.filter(([from, to]) => from < duringMs && to > duringMs)).toEqual([]);
});
