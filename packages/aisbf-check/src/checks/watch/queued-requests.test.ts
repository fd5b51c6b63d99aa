import { expect, test } from 'vitest';
import { context } from '../../../testing/checks/context.js';
import { exchangeOf } from '../../contracts/exchange.js';
import { asNobody, getRequest, toNode } from '../../engine/probes/http.js';
import { withoutQueuedRequests } from './queued-requests.js';

const ctx = context();
const LOGIN = ctx.contract.dashboard.login.path;

function read(node: string, path: string, atMs: number, durationMs: number) {
  const request = getRequest(ctx, { to: toNode(node), bearer: asNobody, path, nth: atMs });
  const answer = { kind: 'http', status: 200, headers: {}, body: '{}', truncated: false, headersMs: durationMs } as const;
  return exchangeOf(request, { question: request, outcome: { kind: 'answered', answer }, attempt: 1, round: 1, at: '', atMs, durationMs });
}

const control = (node: string, listingMs: number) => [read(node, '/', 0, 10), read(node, '/api/models', 0, listingMs)];
const keptPaths = (...args: [Parameters<typeof withoutQueuedRequests>[1], Parameters<typeof withoutQueuedRequests>[2]]) =>
  withoutQueuedRequests(ctx, ...args).map(({ request }) => request.path);

test('a read that waited behind a request which is slow on every node is removed', () => {
  const exchanges = [read('n1', '/api/models', 0, 700), read('n1', '/', 20, 690)];
  expect(keptPaths(exchanges, [control('n2', 600), control('n3', 650)])).toEqual([]);
});

test('a slow read is kept if one control node did the same work quickly', () => {
  const exchanges = [read('n1', '/api/models', 0, 700), read('n1', '/', 20, 690)];
  expect(keptPaths(exchanges, [control('n2', 600), control('n3', 30)])).toEqual(['/api/models', '/']);
});

test('a delay far beyond that of the slow request is kept', () => {
  const exchanges = [read('n1', '/api/models', 0, 2000), read('n1', '/', 20, 1990)];
  expect(keptPaths(exchanges, [control('n2', 600), control('n3', 650)])).toEqual(['/api/models', '/']);
});

test('a slow read is kept if the slow request had already ended', () => {
  const exchanges = [read('n1', '/api/models', 0, 700), read('n1', '/', 3000, 690)];
  expect(keptPaths(exchanges, [control('n2', 600), control('n3', 650)])).toEqual(['/']);
});

test('a slow dashboard login is removed, and a later read is kept', () => {
  const exchanges = [read('n1', LOGIN, 0, 800), read('n1', '/', 3000, 790)];
  expect(keptPaths(exchanges, [control('n2', 10)])).toEqual(['/']);
});
