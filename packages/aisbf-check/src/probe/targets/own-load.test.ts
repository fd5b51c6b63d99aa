import { expect, it } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { chat, get, node } from '../../../testing/probe/requests.js';
import { OwnLoad } from './own-load.js';

it.each([
  ['headers-timeout', 11_000, 'n1', '/api/models', true],
  ['headers-timeout', 11_000, 'n2', '/api/models', false],
  ['headers-timeout', 11_000, 'n1', '/health', false],
  ['closed', 2500, 'n1', '/health', true],
  ['closed', 5, 'n1', '/health', false],
] as const)('a read of n1 that ends with %s after %i ms, beside %s %s, is repeated: %s', (errorClass, tookMs, id, path, isRepeated) => {
  const { clock, load } = simulatedLoad();
  load.begin(get(node(id), path));
  const end = load.begin(get(node('n1'), '/'));
  clock.nowMs = tookMs;
  expect(end({ kind: 'unanswered', class: errorClass, message: '' })).toBe(isRepeated);
});

function simulatedLoad() {
  const clock = { nowMs: 0 };
  const load = new OwnLoad(
    () => ['n1'],
    async () => true,
    () => clock.nowMs,
  );
  return { clock, load };
}

const TIMEOUT = { kind: 'unanswered', class: 'headers-timeout', message: '' } as const;
const chatOver = (provider: string) => chat(node('n1'), 'direct', [provider]);

it.each([
  [0, 200, true],
  [0, 500, false],
  [2000, 200, false],
])('a late read that a chat joins after %i ms, with status %i, is repeated: %s', (joinedMs, status, isRepeated) => {
  const { clock, load } = simulatedLoad();
  const end = load.begin(get(node('n1'), '/'));
  clock.nowMs = joinedMs;
  load.begin(chatOver('alpha'));
  clock.nowMs = 5000;
  expect(end(answered(status, {}))).toBe(isRepeated);
});

it.each([
  [3000, false],
  [50_000, true],
])('the time-out of a chat after 60 s, behind a chat of %i ms, is in doubt: %s', (aheadMs, isInDoubt) => {
  const { clock, load } = simulatedLoad();
  const [endAhead, end] = [load.begin(chatOver('alpha')), load.begin(chatOver('beta'))];
  clock.nowMs = aheadMs;
  endAhead(answered(200, {}));
  clock.nowMs = 60_000;
  expect(end(TIMEOUT)).toBe(isInDoubt);
});

it('chats that hang together do not excuse each other', () => {
  const { clock, load } = simulatedLoad();
  const ends = [load.begin(chatOver('alpha')), load.begin(chatOver('beta'))];
  clock.nowMs = 60_000;
  expect(ends.map((end) => end(TIMEOUT))).toEqual([false, false]);
});
