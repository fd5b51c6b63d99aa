import { expect, onTestFinished, test, vi } from 'vitest';
import { clusterOf } from '../../../testing/runner/clusters.js';
import { chat, get, node } from '../../../testing/runner/requests.js';
import { inFlightForAtLeast } from './in-flight.js';
import { Ledgers } from './ledger.js';
import { watchWaiting } from './watch-waiting.js';

test('a read without a response is announced once, and every pending request is reported until it ends', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const ledgers = new Ledgers(clusterOf([]), { now: Date.now, unstarvedMsSince: () => 0 });
  const onWaiting = vi.fn();
  const onPending = vi.fn();
  using _watch = watchWaiting((ms) => inFlightForAtLeast(ledgers, ms), { onWaiting, onPending });
  const slow = get(node('slow'), '/');
  for (const request of [slow, get(node('silent'), '/'), chat(node('busy'), 'direct', ['alpha'])])
    ledgers.of(request).active.add({ request, sentMs: Date.now() });
  vi.advanceTimersByTime(2900);
  ledgers.of(slow).active.clear();
  vi.advanceTimersByTime(10_000);
  expect(onWaiting.mock.calls).toEqual([[['silent'], 3]]);
  expect(onPending).toHaveBeenLastCalledWith(['alpha on busy', 'silent']);
  for (const { active } of ledgers.all) active.clear();
  vi.advanceTimersByTime(500);
  expect(onPending).toHaveBeenLastCalledWith([]);
});
