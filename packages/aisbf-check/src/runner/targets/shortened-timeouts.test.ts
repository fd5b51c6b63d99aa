import { describe, expect, it } from 'vitest';
import { ledgersOf, TIMEOUT } from '../../../testing/runner/ledgers.js';
import { chat, node } from '../../../testing/runner/requests.js';
import { sqlRequest } from '../../engine/probes/sql.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { Ledgers } from './ledger.js';
import { isOverdue, shortenedTimeoutMs } from './shortened-timeouts.js';

const read = (path: string, node = 'a'): HttpRequest => ({
  kind: 'http',
  key: `${path} of ${node}`,
  effect: 'read',
  factors: { node, entry: 'direct' },
  to: { kind: 'node', id: node },
  bearer: { kind: 'none' },
  method: 'GET',
  path,
});
const response = (headersMs: number, status = 200): Outcome => ({
  kind: 'answered',
  answer: { kind: 'http', status, headers: {}, body: '', truncated: false, headersMs },
});

function ledgersAfter({ timeouts, responses }: { timeouts: number; responses: readonly number[] }): Ledgers {
  const ledgers = ledgersOf().ledgers;
  for (const [nth, ms] of responses.entries()) ledgers.record(read(`/health?n=${nth}`, 'b'), response(ms), 0);
  for (let nth = 0; nth < timeouts; nth++) ledgers.record(read('/health'), TIMEOUT, 0);
  return ledgers;
}

describe('the time-out for headers', () => {
  it('is not shortened until the target has timed out once', () => {
    expect(shortenedTimeoutMs(ledgersAfter({ timeouts: 0, responses: [5, 5, 5, 5, 5] }), read('/health'))).toBeUndefined();
  });

  it('is then 10 times the slowest response to that path, and at least 2 s', () => {
    expect(shortenedTimeoutMs(ledgersAfter({ timeouts: 1, responses: [5, 5, 5, 5, 5] }), read('/health?n=9'))).toBe(2_000);
    expect(shortenedTimeoutMs(ledgersAfter({ timeouts: 1, responses: [5, 5, 5, 5, 700] }), read('/health'))).toBe(7_000);
  });

  it('is shortened at once while a store hangs', () => {
    const ledgers = ledgersAfter({ timeouts: 0, responses: [5, 5, 5, 5, 5] });
    ledgers.record(sqlRequest({ title: 'it', sql: 'SELECT 1' }), { kind: 'unanswered', class: 'store-timeout', message: 'timed out' }, 0);
    expect(shortenedTimeoutMs(ledgers, read('/health'))).toBe(2_000);
    expect(shortenedTimeoutMs(ledgers, chat(node('a'), 'direct', ['alpha'], 0, 4_000))).toBe(4_000);
    expect(shortenedTimeoutMs(ledgers, chat(node('a'), 'direct', ['alpha']))).toBeUndefined();
  });

  it('ignores slow server errors', () => {
    const ledgers = ledgersOf().ledgers;
    for (let nth = 0; nth < 5; nth++) ledgers.record(read('/health', 'b'), response(5), 0);
    ledgers.record(read('/health', 'b'), response(10_000, 500), 0);
    ledgers.record(read('/health'), TIMEOUT, 0);
    expect(shortenedTimeoutMs(ledgers, read('/health'))).toBe(2_000);
  });

  it('is at least 5 s for a path without known responses', () => {
    expect(shortenedTimeoutMs(ledgersAfter({ timeouts: 1, responses: [5, 5, 5, 5, 5] }), read('/api/models'))).toBe(5_000);
  });

  it('is halved after many time-outs', () => {
    const ledgers = ledgersAfter({ timeouts: 4, responses: [5, 5, 5, 5, 5] });
    expect(shortenedTimeoutMs(ledgers, read('/health'))).toBe(1_000);
    expect(shortenedTimeoutMs(ledgers, read('/api/models'))).toBe(2_500);
  });

  it('is not shortened with few known responses, for another target, or for writes', () => {
    const ledgers = ledgersAfter({ timeouts: 1, responses: [5, 5, 5, 5, 5] });
    expect(shortenedTimeoutMs(ledgers, read('/health', 'b'))).toBeUndefined();
    expect(shortenedTimeoutMs(ledgers, { ...read('/health'), effect: 'mutates' })).toBeUndefined();
    expect(shortenedTimeoutMs(ledgersAfter({ timeouts: 1, responses: [5, 5] }), read('/health'))).toBeUndefined();
  });

  it('is at least the latency limit for a chat, until a chat was lost on that target', () => {
    const chat = (lateAfterMs?: number): HttpRequest => ({
      ...read('/chat/completions', 'b'),
      effect: 'spends',
      chat: { kind: 'direct', providers: ['alpha'], ...(lateAfterMs === undefined ? {} : { lateAfterMs }) },
    });
    const ledgers = ledgersOf().ledgers;
    for (let nth = 0; nth < 5; nth++) ledgers.record(chat(5_000), response(300), 0);
    for (let nth = 0; nth < 2; nth++) ledgers.record(read('/health', 'b'), TIMEOUT, 0);
    expect(shortenedTimeoutMs(ledgers, chat(5_000))).toBe(5_000);
    expect(shortenedTimeoutMs(ledgers, chat(1_000))).toBe(3_000);
    expect(shortenedTimeoutMs(ledgers, chat())).toBeUndefined();
    ledgers.record(chat(5_000), TIMEOUT, 0);
    expect(shortenedTimeoutMs(ledgers, chat(5_000))).toBe(3_000);
  });
});

describe('a request is overdue', () => {
  const overdueAfter = (ledgers: Ledgers, request = read('/health')): number =>
    [249, 250, 1999, 2000, 600_000].find((ms) => isOverdue(ledgers, request, ms)) ?? Number.POSITIVE_INFINITY;

  it('after 10 times the slowest response, and almost at once if its target has timed out before', () => {
    expect(overdueAfter(ledgersAfter({ timeouts: 0, responses: [5, 5, 5, 5, 5] }))).toBe(2_000);
    expect(overdueAfter(ledgersAfter({ timeouts: 1, responses: [5, 5, 5, 5, 5] }))).toBe(250);
  });

  it('never with few known responses, and never if it writes', () => {
    expect(overdueAfter(ledgersAfter({ timeouts: 0, responses: [5] }))).toBe(Number.POSITIVE_INFINITY);
    const known = ledgersAfter({ timeouts: 1, responses: [5, 5, 5, 5, 5] });
    expect(overdueAfter(known, { ...read('/health'), effect: 'mutates' })).toBe(Number.POSITIVE_INFINITY);
  });
});
