import { expect, onTestFinished, test, vi } from 'vitest';
import { clusterOf } from '../../../testing/probe/clusters.js';
import { chat, get, node } from '../../../testing/probe/requests.js';
import { InFlight } from './in-flight.js';
import { TargetHealth } from './target-health.js';
import { watchWaiting } from './watch-waiting.js';

test('a read without a response is announced once, and every pending request is reported until it ends', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const inFlight = new InFlight(new TargetHealth(clusterOf([])), Date.now);
  const onWaiting = vi.fn();
  const onPending = vi.fn();
  using _watch = watchWaiting((ms) => inFlight.waitingFor(ms), { onWaiting, onPending });
  const slow = get(node('slow'), '/');
  for (const request of [slow, get(node('silent'), '/'), chat(node('busy'), 'direct', ['alpha'])]) inFlight.begin(request);
  vi.advanceTimersByTime(2900);
  inFlight.end(slow);
  vi.advanceTimersByTime(10_000);
  expect(onWaiting.mock.calls).toEqual([[['silent'], 3]]);
  expect(onPending).toHaveBeenLastCalledWith(['alpha on busy', 'silent']);
  for (const request of inFlight.waitingFor(0)) if (request.kind === 'http') inFlight.end(request);
  vi.advanceTimersByTime(500);
  expect(onPending).toHaveBeenLastCalledWith([]);
});
