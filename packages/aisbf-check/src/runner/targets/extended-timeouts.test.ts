import { expect, it } from 'vitest';
import { clusterOf, LIMITS } from '../../../testing/runner/clusters.js';
import { ledgersOf } from '../../../testing/runner/ledgers.js';
import { chat, get, node } from '../../../testing/runner/requests.js';
import { DEFAULT_TIMEOUTS_MS } from '../../cluster-file/timeouts.js';
import { extensionMs } from './extended-timeouts.js';

const read = (id: string) => get(node(id), '/', { bearer: { kind: 'none' } });

const DEFAULT_LIMITS = { ...LIMITS, ...DEFAULT_TIMEOUTS_MS, observeMs: 10_000, declaredTimeouts: [] };

it.each([
  ['nothing', [], DEFAULT_LIMITS, 5, 0],
  ['its limit again in a run that watches', ['spends'], DEFAULT_LIMITS, 5, 11_000],
  ['four times the wait on another node', [], DEFAULT_LIMITS, 6000, 24_000],
  ['no more than a chat', [], DEFAULT_LIMITS, 30_000, 49_000],
  ['nothing if the user chose its limit', ['spends'], { ...DEFAULT_LIMITS, declaredTimeouts: ['headersTimeoutMs'] }, 6000, 0],
] as const)('at its time-out, a read gets %s', (_, allow, limits, otherMs, moreMs) => {
  const { ledgers, send, wait } = ledgersOf(clusterOf([], { allow, limits }));
  send(read('a'), 40_000);
  send(read('b'), otherMs);
  wait(11_000);
  expect(extensionMs(ledgers, { request: read('a'), headersTimeoutMs: 11_000 }, 40_000 + otherMs, 11_000)).toBe(moreMs);
});

it.each([
  { where: 'the same node', id: 'a', moreMs: 11_000 },
  { where: 'another node', id: 'b', moreMs: 0 },
])('after a chat of 13 s, a read of $where has $moreMs ms left', ({ id, moreMs }) => {
  const { ledgers, send } = ledgersOf();
  send(chat(node('a'), 'direct', ['alpha']), 13_000);
  expect(extensionMs(ledgers, { request: read(id) }, 0, 11_000)).toBe(moreMs);
});
