import { describe, expect, it } from 'vitest';
import { chat, node } from '../../../testing/probe/requests.js';
import { destinationName } from '../../model/key.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { ReachLedger } from './reach.js';
import { Patience } from './target-health.js';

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
const silence: Outcome = { kind: 'unanswered', class: 'headers-timeout', message: 'nothing came' };

/** As the runner tells it of a response. */
function told(patience: Patience, reach: ReachLedger, request: HttpRequest, outcome: Outcome): void {
  reach.record(destinationName(request.to), outcome);
  patience.record(request, outcome);
}

function patienceAfter({ silences, responses }: { silences: number; responses: readonly number[] }): Patience {
  const reach = new ReachLedger(4);
  const patience = new Patience(reach);
  for (const [nth, ms] of responses.entries()) told(patience, reach, read(`/health?n=${nth}`, 'b'), response(ms));
  for (let nth = 0; nth < silences; nth++) told(patience, reach, read('/health'), silence);
  return patience;
}

describe('how long headers are waited for', () => {
  it('in full until the place was silent once', () => {
    expect(patienceAfter({ silences: 0, responses: [5, 5, 5, 5, 5] }).headersTimeoutMs(read('/health'))).toBeUndefined();
  });

  it('then ten times the slowest response to that path, and never less than two seconds', () => {
    expect(patienceAfter({ silences: 1, responses: [5, 5, 5, 5, 5] }).headersTimeoutMs(read('/health?n=9'))).toBe(2_000);
    expect(patienceAfter({ silences: 1, responses: [5, 5, 5, 5, 700] }).headersTimeoutMs(read('/health'))).toBe(7_000);
  });

  it('at once no more than that where a store is silent: nodes wait for it in vain', () => {
    const patience = patienceAfter({ silences: 0, responses: [5, 5, 5, 5, 5] });
    patience.silentStores.add('sql');
    expect(patience.headersTimeoutMs(read('/health'))).toBe(2_000);
    expect(patience.headersTimeoutMs(chat(node('a'), 'direct', ['alpha'], 0, 4_000))).toBe(4_000);
    expect(patience.headersTimeoutMs(chat(node('a'), 'direct', ['alpha']))).toBeUndefined();
  });

  it('errors that come late say nothing of how slow a node responds', () => {
    const reach = new ReachLedger(4);
    const patience = new Patience(reach);
    for (let nth = 0; nth < 5; nth++) told(patience, reach, read('/health', 'b'), response(5));
    told(patience, reach, read('/health', 'b'), response(10_000, 500));
    told(patience, reach, read('/health'), silence);
    expect(patience.headersTimeoutMs(read('/health'))).toBe(2_000);
  });

  it('five seconds at least for a path that nothing is known of', () => {
    expect(patienceAfter({ silences: 1, responses: [5, 5, 5, 5, 5] }).headersTimeoutMs(read('/api/models'))).toBe(5_000);
  });

  it('half as long where it was silent often', () => {
    const patience = patienceAfter({ silences: 4, responses: [5, 5, 5, 5, 5] });
    expect(patience.headersTimeoutMs(read('/health'))).toBe(1_000);
    expect(patience.headersTimeoutMs(read('/api/models'))).toBe(2_500);
  });

  it('in full where little is known, at another place, and for what changes something', () => {
    const patience = patienceAfter({ silences: 1, responses: [5, 5, 5, 5, 5] });
    expect(patience.headersTimeoutMs(read('/health', 'b'))).toBeUndefined();
    expect(patience.headersTimeoutMs({ ...read('/health'), effect: 'mutates' })).toBeUndefined();
    expect(patienceAfter({ silences: 1, responses: [5, 5] }).headersTimeoutMs(read('/health'))).toBeUndefined();
  });

  it('for a chat at least as long as its routes may take, until one was lost there', () => {
    const chat = (lateAfterMs?: number): HttpRequest => ({
      ...read('/chat/completions', 'b'),
      effect: 'spends',
      chat: { kind: 'direct', providers: ['alpha'], ...(lateAfterMs === undefined ? {} : { lateAfterMs }) },
    });
    const reach = new ReachLedger(4);
    const patience = new Patience(reach);
    for (let nth = 0; nth < 5; nth++) told(patience, reach, chat(5_000), response(300));
    for (let nth = 0; nth < 2; nth++) told(patience, reach, read('/health', 'b'), silence);
    expect(patience.headersTimeoutMs(chat(5_000))).toBe(5_000);
    expect(patience.headersTimeoutMs(chat(1_000))).toBe(3_000);
    expect(patience.headersTimeoutMs(chat())).toBeUndefined();
    told(patience, reach, chat(5_000), silence);
    expect(patience.headersTimeoutMs(chat(5_000))).toBe(3_000);
  });
});

describe('when others no longer wait for a request', () => {
  const overdueAfter = (patience: Patience, request = read('/health')): number => patience.overdueAfterMs(request);

  it('after ten times the slowest response, and at once where the place was silent before', () => {
    expect(overdueAfter(patienceAfter({ silences: 0, responses: [5, 5, 5, 5, 5] }))).toBe(2_000);
    expect(overdueAfter(patienceAfter({ silences: 1, responses: [5, 5, 5, 5, 5] }))).toBe(250);
  });

  it('never where little is known, and for what changes something', () => {
    expect(overdueAfter(patienceAfter({ silences: 0, responses: [5] }))).toBe(Number.POSITIVE_INFINITY);
    const known = patienceAfter({ silences: 1, responses: [5, 5, 5, 5, 5] });
    expect(overdueAfter(known, { ...read('/health'), effect: 'mutates' })).toBe(Number.POSITIVE_INFINITY);
  });
});

it('a place that stopped responding is waited for once, until it responds again', () => {
  const reach = new ReachLedger(4);
  const patience = new Patience(reach);
  const after = (...outcomes: readonly Outcome[]) => {
    for (const outcome of outcomes) told(patience, reach, read('/health'), outcome);
    return patience.headersTimeoutMs(read('/health'));
  };
  expect(after(...[900, 25, 25, 25, 25].map((ms) => response(ms)), silence, silence, silence)).toBe(9000);
  expect(after(silence)).toBe(600);
  expect(after(response(25))).toBe(9000);
});
