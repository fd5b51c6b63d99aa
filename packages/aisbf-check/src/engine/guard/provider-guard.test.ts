import { expect, it } from 'vitest';
import { chat, node } from '../../../testing/runner/requests.js';
import type { ChatHarm, HttpRequest } from '../../model/probe-request.js';
import type { ChatResult } from './chat-result.js';
import { ProviderGuard } from './provider-guard.js';

const OK: ChatResult = { kind: 'response', code: 'completed', reachedProvider: true, detail: '', status: 200 };
const DOWN: ChatResult = { kind: 'response', code: 'upstream-failed', reachedProvider: true, detail: '', status: 500 };
const NODES = ['n1', 'n2'];

const direct = (id: string, provider: string, nth = 0): HttpRequest => chat(node(id), 'direct', [provider], nth);

function declared(id: string, more: Partial<ChatHarm> = {}): HttpRequest {
  const harm: ChatHarm = { kind: 'rotation', providers: ['alpha', 'beta'], declared: { route: 'r', call: 'spec' }, ...more };
  return { ...chat(node(id), 'rotation', harm.providers), chat: harm };
}

/** Every control chat has completed, except those of the given links. */
function guardWith(results: Readonly<Record<string, ChatResult | undefined>> = {}): ProviderGuard {
  const guard = new ProviderGuard(false);
  for (const id of NODES) {
    for (const provider of ['alpha', 'beta']) {
      const link = `${id}/${provider}`;
      const result = link in results ? results[link] : OK;
      if (result !== undefined) guard.record(direct(id, provider), [id], result);
    }
  }
  return guard;
}

function send(guard: ProviderGuard, id: string, request: HttpRequest): boolean {
  const isAllowed = guard.forbids(request, [id]) === undefined;
  if (isAllowed) guard.recordSending(request);
  return isAllowed;
}

it.each([
  ['all members work', {}, ['n1', 'n2']],
  ['n1 cannot reach a member', { 'n1/alpha': DOWN }, ['n2']],
  ['n1 has not shown that it reaches a member', { 'n1/beta': undefined }, ['n2']],
  ['a member fails everywhere', { 'n1/beta': DOWN, 'n2/beta': DOWN }, ['n1', 'n2']],
  ['a member fails everywhere, and n1 cannot reach the other', { 'n1/alpha': DOWN, 'n1/beta': DOWN, 'n2/beta': DOWN }, ['n2']],
  ['each node fails a member that works on the other', { 'n1/alpha': DOWN, 'n2/beta': DOWN }, []],
])('if %s, a declared route goes to the nodes that work best', (_, results, expected) => {
  const guard = guardWith(results);
  expect(NODES.filter((id) => send(guard, id, declared(id)))).toEqual(expected);
});

it('hidden rejections add up, and a chat that could be the last one waits for a reset', () => {
  const guard = guardWith();
  const reset = direct('n1', 'alpha', 1);
  const failover = { node: 'n1', answeredBy: 'beta', passedOver: [{ provider: 'alpha', failures: 1, reset }] };
  guard.recordFailover(declared('n1'), failover);
  expect(guard.takeResets(declared('n1'), ['n1'])).toEqual([]);
  guard.recordFailover(declared('n1'), failover);
  expect(guard.takeResets(declared('n1'), ['n1'])).toEqual([reset]);
  expect(send(guard, 'n1', declared('n1'))).toBe(false);
  expect(send(guard, 'n1', reset)).toBe(true);
  guard.record(reset, ['n1'], OK);
  expect(send(guard, 'n1', declared('n1'))).toBe(true);
});

it("a failed chat stops no further chat to a user's own provider, except a stream or after a time-out", () => {
  const guard = new ProviderGuard(false);
  const own = (id: string, nth: number): HttpRequest => direct(id, 'user/alice/home', nth);
  for (const nth of [0, 1]) guard.record(own('n1', nth), ['n1'], DOWN);
  expect(send(guard, 'n1', own('n1', 2))).toBe(true);
  expect(send(guard, 'n1', { ...own('n1', 2), body: { stream: true } })).toBe(false);
  guard.record(own('n2', 0), ['n2'], { kind: 'unanswered', class: 'headers-timeout' });
  expect(send(guard, 'n2', own('n2', 1))).toBe(false);
});

it('a late provider gets one more direct chat, and none after a second late one', () => {
  const guard = guardWith({ 'n1/alpha': { ...OK, late: true } });
  expect([direct('n1', 'alpha', 1), declared('n1')].map((request) => send(guard, 'n1', request))).toEqual([true, false]);
  guard.record(direct('n1', 'alpha', 1), ['n1'], { ...OK, late: true });
  expect(guard.forbids(direct('n1', 'alpha', 2), ['n1'])).toBe('alpha already completed a chat too late on n1');
});

it('a chat that any node may have served proves the link of none', () => {
  const guard = guardWith({ 'n1/alpha': DOWN });
  guard.record(chat({ kind: 'balancer' }, 'direct', ['alpha']), NODES, OK);
  expect(NODES.filter((id) => send(guard, id, direct(id, 'alpha', 1)))).toEqual(['n2']);
});

it.each<[ChatResult, readonly string[], string]>([
  [
    { kind: 'unanswered', class: 'headers-timeout' },
    NODES,
    'alpha may have got a chat that had no response (timeout) through the balancer',
  ],
  [
    { kind: 'unanswered', class: 'headers-timeout' },
    ['n1'],
    'alpha may have got a chat that had no response (timeout) through the balancer',
  ],
  [DOWN, NODES, 'alpha already failed a chat with status 500 through the balancer'],
  [DOWN, ['n1'], 'alpha already failed a chat with status 500 on n1'],
])('after %j from the balancer and one of %j, a reason names only a node that is known to have got the chat', (result, targets, reason) => {
  const guard = new ProviderGuard(false);
  guard.record(chat({ kind: 'balancer' }, 'direct', ['alpha']), targets, result);
  expect(guard.forbids(direct('n1', 'alpha', 1), ['n1'])).toBe(reason);
});

it.each<[string, ChatResult, boolean]>([
  ['works', OK, true],
  ['fails', DOWN, false],
  ['is late', { ...OK, late: true }, false],
])('a lost chat is repeated only if its provider is well on all nodes: it %s on another', (_, result, isRepeated) => {
  expect(guardWith({ 'n1/alpha': result }).allowsRepeat(direct('n2', 'alpha', 1))).toBe(isRepeated);
});

const ofMember = (nth: number): HttpRequest => ({
  ...direct('n1', 'alpha', nth),
  testsMember: true,
  chat: { kind: 'direct', providers: ['alpha'], controlModel: 'm' },
});

it("after a member's test has failed, its node sends the provider nothing more, not even a declared route", () => {
  const guard = guardWith({ 'n2/alpha': DOWN });
  guard.record(ofMember(1), ['n1'], DOWN);
  expect([ofMember(2), direct('n1', 'alpha', 3), declared('n1')].map((request) => send(guard, 'n1', request))).toEqual([
    false,
    false,
    false,
  ]);
});

it.each([
  ['has completed a chat there', OK, true],
  ['has completed none', undefined, false],
])('a provider that %s gets the one control chat that resets its count: %s', (_, control, isSent) => {
  const guard = guardWith({ 'n1/alpha': control });
  const reset = direct('n1', 'alpha', 2);
  guard.record(ofMember(1), ['n1'], DOWN);
  guard.allowReset(reset, ['n1']);
  expect([reset, direct('n1', 'alpha', 3)].map((request) => send(guard, 'n1', request))).toEqual([isSent, false]);
});

it('the tests of members start no cooldown even if the user accepts harm', () => {
  const guard = new ProviderGuard(true);
  guard.record(ofMember(1), ['n1'], DOWN);
  expect([ofMember(2), direct('n1', 'alpha', 3)].map((request) => send(guard, 'n1', request))).toEqual([false, true]);
});
