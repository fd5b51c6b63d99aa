import { expect, it } from 'vitest';
import type { LimitResponse } from '../../contracts/client-limits.js';
import { RateLimitPace } from './rate-limit-pace.js';

const TOO_MANY: LimitResponse = { status: 429, by: 'gateway', isCertain: true, retryAfterMs: undefined };

/** Sends 80 requests on a simulated clock, and returns how many were finally rejected. */
function refusedBy(admits: (nowMs: number) => boolean, limit = TOO_MANY): number {
  let pace: RateLimitPace | undefined;
  let [nowMs, admitted, refused] = [0, 0, 0];
  while (admitted + refused < 80) {
    const waitMs = pace?.tryReserveSlot(nowMs) ?? 0;
    nowMs += Math.max(1, waitMs);
    if (waitMs > 0) continue;
    if (admits(nowMs)) {
      admitted += 1;
      pace?.recordAccepted();
      continue;
    }
    pace ??= new RateLimitPace(admitted, nowMs);
    if (!pace.recordRejected(limit, nowMs, nowMs)) refused += 1;
  }
  return refused;
}

function bucket(burst: number, perSecond: number): (nowMs: number) => boolean {
  let [tokens, lastMs] = [burst, 0];
  return (nowMs) => {
    tokens = Math.min(burst, tokens + ((nowMs - lastMs) * perSecond) / 1000);
    lastMs = nowMs;
    if (tokens < 1) return false;
    tokens -= 1;
    return true;
  };
}

/** Counts refused requests, too. */
function window(requests: number, ms: number): (nowMs: number) => boolean {
  const times: number[] = [];
  return (nowMs) => {
    times.push(nowMs);
    return times.filter((time) => time > nowMs - ms).length <= requests;
  };
}

it.each([
  ['10 a second without a burst', bucket(1, 10)],
  ['5 a second after 10', bucket(10, 5)],
  ['1 a second after 20', bucket(20, 1)],
  ['20 in 10 s', window(20, 10_000)],
  ['60 a minute', window(60, 60_000)],
])('every request gets through a limit of %s', (_, admits) => {
  expect(refusedBy(admits)).toBe(0);
});

it.each([
  ['4 a second after 8', bucket(8, 4)],
  ['30 an hour', window(30, 3_600_000)],
])('rejections by a limit of %s become the result', (_, admits) => {
  expect(refusedBy(admits)).toBeGreaterThan(40);
});

it('a 503 that comes at any pace becomes the result', () => {
  let sent = 0;
  expect(refusedBy(() => ++sent < 20 || sent % 4 > 0, { ...TOO_MANY, status: 503, isCertain: false })).toBeGreaterThan(5);
});

it('nothing is sent before Retry-After', () => {
  const pace = new RateLimitPace(60, 0);
  expect(pace.recordRejected({ ...TOO_MANY, retryAfterMs: 59_000 }, 0, 10)).toBe(true);
  expect(pace.tryReserveSlot(10)).toBe(59_000);
});
