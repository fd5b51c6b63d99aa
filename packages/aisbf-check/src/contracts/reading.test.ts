import { describe, expect, it } from 'vitest';
import type { Observation, Outcome } from '../model/observation.js';
import type { HttpRequest, ProbeRequest, SqlRequest } from '../model/probe-request.js';
import { areInterceptedByGateway, exchangeOf, httpExchanges } from './exchange.js';
import { interpretResponse } from './reading.js';

const base = { key: 'key', effect: 'read', factors: {} } as const;
const get: HttpRequest = { ...base, kind: 'http', to: { kind: 'node', id: 'n1' }, bearer: { kind: 'none' }, method: 'GET', path: '/' };
const chat: HttpRequest = { ...get, method: 'POST', path: '/api/v1/chat/completions', chat: { kind: 'direct', providers: ['alpha'] } };
const sql: SqlRequest = { ...base, kind: 'sql', account: 'read', sql: 'SELECT 1', params: [] };
const balanced = (request: HttpRequest): HttpRequest => ({ ...request, to: { kind: 'balancer' } });

const response = (status: number, type: string, body: string, more = {}): Outcome => ({
  kind: 'answered',
  answer: { kind: 'http', status, headers: { 'content-type': type }, body, truncated: false, headersMs: 1, ...more },
});
const json = (status: number, body: object, more = {}) => response(status, 'application/json', JSON.stringify(body), more);
const page = (status: number) => response(status, 'text/html', `<html><title>Error\n ${status}</title><body>nginx</body></html>`);
const observed = (question: ProbeRequest, outcome: Outcome): Observation => ({
  question,
  outcome,
  attempt: 1,
  round: 1,
  at: '',
  atMs: 10,
  durationMs: 5,
});

describe('the author and content of a response', () => {
  it.each([
    ['node', json(403, { error: 'Invalid authentication token' }), { refusal: 'unknown-token', status: 403 }],
    ['node', response(500, 'text/plain', 'Internal Server Error'), { words: 'Internal Server Error' }],
    ['node', json(503, { detail: "Provider 'alpha' is manually disabled" }), { status: 503 }],
    ['provider', json(500, { detail: 'Error code: 429 - quota' }), { words: 'Error code: 429 - quota', errorNumber: undefined }],
    ['store', json(500, { detail: "1142 (42000): SELECT command denied to user 'a'" }), { errorNumber: 1142 }],
    ['store', json(500, { detail: 'Error 111 connecting to redis:6379. Connection refused.' }), { errorNumber: undefined }],
    ['driver', { kind: 'unanswered', class: 'reset', message: 'ECONNRESET' }, { status: undefined, words: 'ECONNRESET' }],
  ] as const)('%s, directly and through the balancer alike (%#)', (author, outcome, says) => {
    for (const request of [chat, balanced(chat)])
      expect(interpretResponse(request, outcome)).toMatchObject({ author, isFromGateway: false, ...says });
  });

  it.each([200, 502])('attributes an HTML page with status %i to the gateway at that address', (status) => {
    expect(interpretResponse(chat, page(status))).toMatchObject({ author: 'proxy', isFromGateway: true, words: `Error ${status}` });
    expect(interpretResponse(balanced(chat), page(status)).author).toBe('balancer');
  });

  it('attributes only chats to a provider, and no dashboard page to anyone', () => {
    expect(interpretResponse(get, json(500, { detail: 'Error code: 429' })).author).toBe('node');
    expect(interpretResponse({ ...get, path: '/dashboard' }, page(200)).author).toBe('unknown');
  });

  it('attributes an error reply to the store, and a missing reply to the driver', () => {
    const error = { kind: 'unanswered', class: 'store-tls', message: 'insecure transport' } as const;
    expect(interpretResponse(sql, { ...error, errorNumber: 3159 })).toMatchObject({ author: 'store', errorNumber: 3159 });
    expect(interpretResponse(sql, { ...error, class: 'store-timeout' }).author).toBe('driver');
  });
});

describe('an exchange', () => {
  it('has its timing and its path', () => {
    const request = { ...balanced(chat), bearer: { kind: 'wrong' } } as const;
    const { path, fromMs, toMs } = exchangeOf(request, observed(request, json(200, {}, { servedBy: { raw: 'x', node: 'n2' } })));
    expect([fromMs, toMs, ...path.map(({ id }) => id)]).toEqual([10, 15, 'balancer', 'n2', 'mysql', 'alpha']);
  });

  it.each([
    [[page(404), page(404)], true],
    [[page(404), page(403)], false],
    [[page(429)], false],
    [[page(502)], false],
    [[json(404, { detail: 'Not found' })], false],
    [[], false],
  ])('counts as intercepted only if a gateway always returns the same status (%#)', (outcomes, isClosed) => {
    expect(areInterceptedByGateway(httpExchanges(outcomes.map((outcome) => observed(balanced(get), outcome))))).toBe(isClosed);
  });
});
