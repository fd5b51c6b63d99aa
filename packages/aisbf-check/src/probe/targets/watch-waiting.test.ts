import { expect, onTestFinished, test, vi } from 'vitest';
import { chat, get, node } from '../../../testing/probe/requests.js';
import { InFlight } from './in-flight.js';
import { watchSilences } from './watch-waiting.js';

test('a read without a response is named once, and a chat may take its time', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const inFlight = new InFlight({ overdueAfterMs: () => 0 }, Date.now);
  const told = vi.fn();
  using _watch = watchSilences((ms) => inFlight.waitingFor(ms), told);
  const slow = get(node('slow'), '/');
  for (const request of [slow, get(node('silent'), '/'), chat(node('busy'), 'direct', ['alpha'])]) inFlight.begin(request);
  vi.advanceTimersByTime(2900);
  inFlight.end(slow);
  vi.advanceTimersByTime(10_000);
  expect(told.mock.calls).toEqual([[['silent'], 3]]);
});
