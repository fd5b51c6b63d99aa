import { expect, it } from 'vitest';
import { ledgersOf, TIMEOUT } from '../../../testing/runner/ledgers.js';
import { chat, get, node } from '../../../testing/runner/requests.js';
import { hasFailedUnderOwnLoad } from './own-load.js';

it.each([
  {
    name: 'times out beside a model listing on its node',
    errorClass: 'headers-timeout',
    tookMs: 11_000,
    id: 'n1',
    path: '/api/models',
    isRepeated: true,
  },
  {
    name: 'times out beside a model listing on another node',
    errorClass: 'headers-timeout',
    tookMs: 11_000,
    id: 'n2',
    path: '/api/models',
    isRepeated: false,
  },
  { name: 'times out beside a cheap read', errorClass: 'headers-timeout', tookMs: 11_000, id: 'n1', path: '/health', isRepeated: false },
  { name: 'is closed after a long wait', errorClass: 'closed', tookMs: 2500, id: 'n1', path: '/health', isRepeated: true },
  { name: 'is closed at once', errorClass: 'closed', tookMs: 5, id: 'n1', path: '/health', isRepeated: false },
] as const)('a read of n1 that $name is repeated: $isRepeated', ({ errorClass, tookMs, id, path, isRepeated }) => {
  const { ledgers, wait } = ledgersOf();
  const other = get(node(id), path);
  ledgers.of(other).active.add({ request: other, sentMs: 0 });
  wait(tookMs);
  const outcome = { kind: 'unanswered', class: errorClass, message: '' } as const;
  expect(hasFailedUnderOwnLoad(ledgers, { request: get(node('n1'), '/') }, outcome, 0)).toBe(isRepeated);
});

const chatOver = (provider: string) => chat(node('n1'), 'direct', [provider]);

it.each([
  { ahead: 'a short chat', aheadMs: 3000, isInDoubt: false },
  { ahead: 'a chat that took most of that time', aheadMs: 50_000, isInDoubt: true },
])('the time-out of a chat after 60 s, behind $ahead, is in doubt: $isInDoubt', ({ aheadMs, isInDoubt }) => {
  const { ledgers, wait, send } = ledgersOf();
  send(chatOver('alpha'), aheadMs);
  wait(60_000 - aheadMs);
  expect(hasFailedUnderOwnLoad(ledgers, { request: chatOver('beta') }, TIMEOUT, 0)).toBe(isInDoubt);
});

it('chats that hang together do not excuse each other', () => {
  const { ledgers, wait } = ledgersOf();
  const chats = ['alpha', 'beta'].map((provider, sentMs) => ({ request: chatOver(provider), sentMs }));
  for (const active of chats) ledgers.of(active.request).active.add(active);
  wait(60_000);
  expect(chats.map((active) => hasFailedUnderOwnLoad(ledgers, active, TIMEOUT, active.sentMs))).toEqual([false, false]);
});
