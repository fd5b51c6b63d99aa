import { expect, it } from 'vitest';
import { ledgersOf, TIMEOUT } from '../../../testing/probe/ledgers.js';
import { chat, get, node } from '../../../testing/probe/requests.js';
import { hasFailedUnderOwnLoad } from './own-load.js';

it.each([
  ['headers-timeout', 11_000, 'n1', '/api/models', true],
  ['headers-timeout', 11_000, 'n2', '/api/models', false],
  ['headers-timeout', 11_000, 'n1', '/health', false],
  ['closed', 2500, 'n1', '/health', true],
  ['closed', 5, 'n1', '/health', false],
] as const)('a read of n1 that ends with %s after %i ms, beside %s %s, is repeated: %s', (errorClass, tookMs, id, path, isRepeated) => {
  const { ledgers, wait } = ledgersOf();
  const other = get(node(id), path);
  ledgers.of(other).visits.add({ request: other, sentMs: 0 });
  wait(tookMs);
  const outcome = { kind: 'unanswered', class: errorClass, message: '' } as const;
  expect(hasFailedUnderOwnLoad(ledgers, { request: get(node('n1'), '/') }, outcome, 0)).toBe(isRepeated);
});

const chatOver = (provider: string) => chat(node('n1'), 'direct', [provider]);

it.each([
  [3000, false],
  [50_000, true],
])('the time-out of a chat after 60 s, behind a chat of %i ms, is in doubt: %s', (aheadMs, isInDoubt) => {
  const { ledgers, wait, send } = ledgersOf();
  send(chatOver('alpha'), aheadMs);
  wait(60_000 - aheadMs);
  expect(hasFailedUnderOwnLoad(ledgers, { request: chatOver('beta') }, TIMEOUT, 0)).toBe(isInDoubt);
});

it('chats that hang together do not excuse each other', () => {
  const { ledgers, wait } = ledgersOf();
  const visits = ['alpha', 'beta'].map((provider, sentMs) => ({ request: chatOver(provider), sentMs }));
  for (const visit of visits) ledgers.of(visit.request).visits.add(visit);
  wait(60_000);
  expect(visits.map((visit) => hasFailedUnderOwnLoad(ledgers, visit, TIMEOUT, visit.sentMs))).toEqual([false, false]);
});
