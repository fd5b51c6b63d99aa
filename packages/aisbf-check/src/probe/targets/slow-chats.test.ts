import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { HttpRequest } from '../../model/probe-request.js';
import { SlowChats } from './slow-chats.js';

const requestTo = (node: string): HttpRequest => ({
  kind: 'http',
  key: node,
  effect: 'read',
  factors: {},
  to: { kind: 'node', id: node },
  bearer: { kind: 'none' },
  method: 'GET',
  path: '/',
});

/** Starts a chat with a limit of 60 s on n1 at time 0. Its side probe is answered after the given time. */
function slowChat(sideProbeMs: number) {
  const send = (_: string, begin: () => boolean) => new Promise<boolean>((resolve) => setTimeout(resolve, sideProbeMs, begin()));
  const chats = new SlowChats(send, Date.now);
  return { chats, end: chats.track(requestTo('n1'), 60_000) };
}

beforeEach(() => void vi.useFakeTimers({ now: 0 }));
afterEach(() => void vi.useRealTimers());

it('a request behind a chat that blocks its node gets its whole limit again when that chat ends', async () => {
  const { chats, end } = slowChat(12_000);
  await vi.advanceTimersByTimeAsync(11_000);
  expect(chats.extensionMs(requestTo('n1'), 0, 11_000)).toBeGreaterThan(0);
  await vi.advanceTimersByTimeAsync(2000);
  expect(end(true)).toEqual({ atMs: 1000, waitedMs: 12_000 });
  expect(chats.extensionMs(requestTo('n1'), 0, 11_000)).toBe(11_000);
  await vi.advanceTimersByTimeAsync(11_000);
  expect(chats.extensionMs(requestTo('n1'), 0, 11_000)).toBe(0);
});

it.each([
  ['it goes to another node', 99_000, 'n2', 11_000],
  ['the node answered the side probe at once', 5, 'n1', 11_000],
  ['its limit is as long as that of the chat', 99_000, 'n1', 60_000],
])('a request gets no more time if %s', async (_, sideProbeMs, node, limitMs) => {
  const { chats } = slowChat(sideProbeMs);
  await vi.advanceTimersByTimeAsync(limitMs);
  expect(chats.extensionMs(requestTo(node), 0, limitMs)).toBe(0);
});

it('a quick chat gets no side probe', async () => {
  const { end } = slowChat(5);
  await vi.advanceTimersByTimeAsync(900);
  expect(end(true)).toBeUndefined();
  expect(vi.getTimerCount()).toBe(0);
});
