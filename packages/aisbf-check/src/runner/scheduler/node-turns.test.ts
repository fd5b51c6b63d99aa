import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { clusterOf, LIMITS } from '../../../testing/runner/clusters.js';
import { chat, get, node } from '../../../testing/runner/requests.js';
import { DEFAULT_PER_NODE } from '../../cluster-file/cluster.js';
import { userAccessProbe } from '../../contracts/chat-target.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { Ledgers } from '../targets/ledger.js';
import { timeModel } from './model-turns.js';
import { takeTurn } from './node-turns.js';

const chatOn = (id: string, provider = 'alpha'): HttpRequest => chat(node(id), 'direct', [provider]);
const read = get(node('n1'), '/');
const listing = get(node('n1'), '/api/u/alice/models?fresh=1');
const login = get(node('n1'), '/dashboard/login', { method: 'POST' });
const throughBalancer = chat({ kind: 'balancer' }, 'direct', ['beta']);
const atOnce: HttpRequest = { ...chatOn('n1'), chat: { kind: 'direct', providers: [], atOnce: true } };

const newLedgers = (perNode = DEFAULT_PER_NODE): Ledgers =>
  new Ledgers(clusterOf([], { limits: { ...LIMITS, perNode } }), { now: Date.now, unstarvedMsSince: () => 0 });

/** Returns which of the requests have begun after `waitMs`, if none ends. */
async function begun(requests: readonly HttpRequest[], { ledgers = newLedgers(), waitMs = 0 } = {}) {
  const indexes = new Set<number>();
  for (const [index, request] of requests.entries()) void takeTurn(ledgers, request, false).then(() => indexes.add(index));
  await vi.advanceTimersByTimeAsync(waitMs);
  return requests.map((_, index) => indexes.has(index));
}

beforeEach(() => void vi.useFakeTimers({ now: 0 }));
afterEach(() => void vi.useRealTimers());

it.each([chatOn('n1'), listing, login, throughBalancer])('$key has its node to itself', async (first) => {
  expect(await begun([first, chatOn('n1', 'gamma'), listing, login, throughBalancer, read], { waitMs: 60_000 })).toEqual([
    true,
    ...Array(5).fill(false),
  ]);
});

it('the tests of a user token share a node', async () => {
  const lookup = get(node('n1'), userAccessProbe('alice').path);
  expect(await begun([lookup, lookup, read])).toEqual([true, true, true]);
});

it('a request that waits for all nodes does not hold up the free ones', async () => {
  expect(await begun([chatOn('n1'), throughBalancer, chatOn('n2')])).toEqual([true, false, true]);
});

it('a chat waits for cheap requests, unless they hang', async () => {
  expect(await begun([read, read, chatOn('n1')])).toEqual([true, true, false]);
  expect(await begun([read, read, chatOn('n1')], { waitMs: 2000 })).toEqual([true, true, true]);
});

it('chats overlap if that is their subject, or if the cluster file raises the limit', async () => {
  expect(await begun([atOnce, atOnce, read])).toEqual([true, true, false]);
  expect(await begun([chatOn('n1'), listing, read], { ledgers: newLedgers(8) })).toEqual([true, true, true]);
});

it('the nodes take turns to call a model that needs much of its time limit', async () => {
  const ledgers = newLedgers();
  const noteCompletion = timeModel(ledgers, chatOn('n1'), 60_000);
  await vi.advanceTimersByTimeAsync(51_000);
  noteCompletion(200);
  expect(await begun([chatOn('n1'), chatOn('n2'), chatOn('n3', 'beta')], { ledgers })).toEqual([true, false, true]);
});
