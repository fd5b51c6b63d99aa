import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { startExtendableTimer } from './extendable-timer.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test.each([
  [false, 100],
  [true, 200],
])('on a machine that is too busy (%s) a limit of 100 ms ends after %i ms', (isBusy, endsMs) => {
  const work = vi.fn();
  startExtendableTimer(100, () => isBusy, work);
  vi.advanceTimersByTime(endsMs - 1);
  expect(work).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(work).toHaveBeenCalledOnce();
});

test.each([50, 150])('a timer that is cancelled after %i ms does not fire', (afterMs) => {
  const work = vi.fn();
  const callOff = startExtendableTimer(100, () => true, work);
  vi.advanceTimersByTime(afterMs);
  callOff();
  vi.advanceTimersByTime(1000);
  expect(work).not.toHaveBeenCalled();
});
