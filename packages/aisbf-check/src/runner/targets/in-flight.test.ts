import { expect, test } from 'vitest';
import { ledgersOf } from '../../../testing/runner/ledgers.js';
import { chat, get, lookedAtTwice, node } from '../../../testing/runner/requests.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { inFlight, isSafeToPause, waitingStateOf } from './in-flight.js';

/** Returns the state so long after the request was sent, given the durations of earlier reads of node `a`. */
function stateAfter(request: HttpRequest, waitedMs: number, earlierMs: readonly number[] = []) {
  const { ledgers, send, wait } = ledgersOf();
  for (const tookMs of earlierMs) send(get(node('a'), '/earlier'), tookMs);
  ledgers.of(request).active.add({ request, sentMs: ledgers.clock.now() });
  wait(waitedMs);
  return { isSafeToPause: isSafeToPause(ledgers), waiting: waitingStateOf(inFlight(ledgers), ledgers.clock.now()) };
}

test('the process may pause during a read that has waited long, or whose node was slow last time', () => {
  const read = get(node('a'), '/');
  expect(stateAfter(read, 499).isSafeToPause).toBe(false);
  expect(stateAfter(read, 500)).toEqual({ isSafeToPause: true, waiting: 'long' });
  expect(stateAfter(read, 0, [300])).toEqual({ isSafeToPause: true, waiting: 'flowing' });
  expect(stateAfter(read, 0, [300, 5]).isSafeToPause).toBe(false);
  expect(stateAfter(get(node('b'), '/'), 0, [300]).isSafeToPause).toBe(false);
});

test('the process may pause during a chat only after its latency limit', () => {
  const limited = lookedAtTwice(node('a'), ['alpha'], 1, 3000);
  expect(stateAfter(limited, 2999, [300]).isSafeToPause).toBe(false);
  expect(stateAfter(limited, 3000).isSafeToPause).toBe(true);
  expect(stateAfter(chat(node('a'), 'direct', ['alpha']), 60_000).isSafeToPause).toBe(false);
});
