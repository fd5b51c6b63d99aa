import { describe, expect, it } from 'vitest';
import { clusterOf } from '../../../testing/probe/clusters.js';
import { chat, node } from '../../../testing/probe/requests.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { TargetHealth } from './target-health.js';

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
const timeout: Outcome = { kind: 'unanswered', class: 'headers-timeout', message: 'nothing came' };

function healthAfter({ timeouts, responses }: { timeouts: number; responses: readonly number[] }): TargetHealth {
  const health = new TargetHealth(clusterOf([]));
  for (const [nth, ms] of responses.entries()) health.record(read(`/health?n=${nth}`, 'b'), response(ms));
  for (let nth = 0; nth < timeouts; nth++) health.record(read('/health'), timeout);
  return health;
}

describe('the time-out for headers', () => {
  it('is not shortened until the target has timed out once', () => {
    expect(healthAfter({ timeouts: 0, responses: [5, 5, 5, 5, 5] }).headersTimeoutMs(read('/health'))).toBeUndefined();
  });

  it('is then 10 times the slowest response to that path, and at least 2 s', () => {
    expect(healthAfter({ timeouts: 1, responses: [5, 5, 5, 5, 5] }).headersTimeoutMs(read('/health?n=9'))).toBe(2_000);
    expect(healthAfter({ timeouts: 1, responses: [5, 5, 5, 5, 700] }).headersTimeoutMs(read('/health'))).toBe(7_000);
  });

  it('is shortened at once while a store hangs', () => {
    const health = healthAfter({ timeouts: 0, responses: [5, 5, 5, 5, 5] });
    health.recordStore('sql', { kind: 'unanswered', class: 'store-timeout', message: 'timed out' });
    expect(health.headersTimeoutMs(read('/health'))).toBe(2_000);
    expect(health.headersTimeoutMs(chat(node('a'), 'direct', ['alpha'], 0, 4_000))).toBe(4_000);
    expect(health.headersTimeoutMs(chat(node('a'), 'direct', ['alpha']))).toBeUndefined();
  });

  it('ignores slow server errors', () => {
    const health = new TargetHealth(clusterOf([]));
    for (let nth = 0; nth < 5; nth++) health.record(read('/health', 'b'), response(5));
    health.record(read('/health', 'b'), response(10_000, 500));
    health.record(read('/health'), timeout);
    expect(health.headersTimeoutMs(read('/health'))).toBe(2_000);
  });

  it('is at least 5 s for a path without known responses', () => {
    expect(healthAfter({ timeouts: 1, responses: [5, 5, 5, 5, 5] }).headersTimeoutMs(read('/api/models'))).toBe(5_000);
  });

  it('is halved after many time-outs', () => {
    const health = healthAfter({ timeouts: 4, responses: [5, 5, 5, 5, 5] });
    expect(health.headersTimeoutMs(read('/health'))).toBe(1_000);
    expect(health.headersTimeoutMs(read('/api/models'))).toBe(2_500);
  });

  it('is not shortened with few known responses, for another target, or for writes', () => {
    const health = healthAfter({ timeouts: 1, responses: [5, 5, 5, 5, 5] });
    expect(health.headersTimeoutMs(read('/health', 'b'))).toBeUndefined();
    expect(health.headersTimeoutMs({ ...read('/health'), effect: 'mutates' })).toBeUndefined();
    expect(healthAfter({ timeouts: 1, responses: [5, 5] }).headersTimeoutMs(read('/health'))).toBeUndefined();
  });

  it('is at least the latency limit for a chat, until a chat was lost on that target', () => {
    const chat = (lateAfterMs?: number): HttpRequest => ({
      ...read('/chat/completions', 'b'),
      effect: 'spends',
      chat: { kind: 'direct', providers: ['alpha'], ...(lateAfterMs === undefined ? {} : { lateAfterMs }) },
    });
    const health = new TargetHealth(clusterOf([]));
    for (let nth = 0; nth < 5; nth++) health.record(chat(5_000), response(300));
    for (let nth = 0; nth < 2; nth++) health.record(read('/health', 'b'), timeout);
    expect(health.headersTimeoutMs(chat(5_000))).toBe(5_000);
    expect(health.headersTimeoutMs(chat(1_000))).toBe(3_000);
    expect(health.headersTimeoutMs(chat())).toBeUndefined();
    health.record(chat(5_000), timeout);
    expect(health.headersTimeoutMs(chat(5_000))).toBe(3_000);
  });
});

describe('a request is overdue', () => {
  const overdueAfter = (health: TargetHealth, request = read('/health')): number => health.overdueAfterMs(request);

  it('after 10 times the slowest response, and almost at once if its target has timed out before', () => {
    expect(overdueAfter(healthAfter({ timeouts: 0, responses: [5, 5, 5, 5, 5] }))).toBe(2_000);
    expect(overdueAfter(healthAfter({ timeouts: 1, responses: [5, 5, 5, 5, 5] }))).toBe(250);
  });

  it('never with few known responses, and never if it writes', () => {
    expect(overdueAfter(healthAfter({ timeouts: 0, responses: [5] }))).toBe(Number.POSITIVE_INFINITY);
    const known = healthAfter({ timeouts: 1, responses: [5, 5, 5, 5, 5] });
    expect(overdueAfter(known, { ...read('/health'), effect: 'mutates' })).toBe(Number.POSITIVE_INFINITY);
  });
});

it('a target that has stopped responding gets very short time-outs until it responds again', () => {
  const health = new TargetHealth(clusterOf([]));
  const after = (...outcomes: readonly Outcome[]) => {
    for (const outcome of outcomes) health.record(read('/health'), outcome);
    return health.headersTimeoutMs(read('/health'));
  };
  expect(after(...[900, 25, 25, 25, 25].map((ms) => response(ms)), timeout, timeout, timeout)).toBe(9000);
  expect(after(timeout)).toBe(600);
  expect(after(response(25))).toBe(9000);
});
