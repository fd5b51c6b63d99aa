import { describe, expect, it } from 'vitest';
import { clusterOf, LIMITS } from '../../../testing/runner/clusters.js';
import { ledgersOf, TIMEOUT } from '../../../testing/runner/ledgers.js';
import { chat, get, node } from '../../../testing/runner/requests.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { skipIfChatsHang } from './hanging-chats.js';
import type { Ledgers } from './ledger.js';

const REDIS_REFUSES: Outcome = { kind: 'unanswered', class: 'store-refused', message: 'connect ECONNREFUSED' };
const direct = (id: string, provider: string): HttpRequest => chat(node(id), 'direct', [provider]);
const rotation = (id: string): HttpRequest => chat(node(id), 'rotation', ['alpha', 'beta']);
const models: HttpRequest = { ...get(node('n1'), '/api/models'), needsCache: true };

/** Both nodes have responded to a read. A request without a duration timed out. */
function ledgersAfter(requests: readonly (readonly [HttpRequest, ms?: number])[], redisFailure?: Outcome): Ledgers {
  const { ledgers, send } = ledgersOf();
  for (const id of ['n1', 'n2']) send(get(node(id), '/'), 5);
  for (const [request, ms] of requests) send(request, ms ?? 60_000, ms === undefined ? TIMEOUT : undefined);
  ledgers.redisFailure = redisFailure;
  return ledgers;
}

const isSent = (ledgers: Ledgers, request: HttpRequest): boolean => skipIfChatsHang(ledgers, request) === undefined;

describe('while the declared Redis is unreachable', () => {
  it.each([
    ['a chat that hangs', [direct('n1', 'alpha')]],
    ['a chat of 15 s', [direct('n1', 'alpha'), 15_000]],
    ['a model listing that hangs', [models]],
  ] as const)('%s stops the chats and listings of its node, and nothing else', (_, request) => {
    const ledgers = ledgersAfter([request], REDIS_REFUSES);
    const detail = 'Redis is unreachable, and a request that needs it already hung on n1';
    for (const one of [direct('n1', 'beta'), models]) expect(skipIfChatsHang(ledgers, one)).toMatchObject({ detail });
    for (const one of [direct('n2', 'beta'), get(node('n1'), '/version')]) expect(isSent(ledgers, one)).toBe(true);
  });

  it.each([
    ['a quick chat', [direct('n1', 'alpha'), 300]],
    ['a hanging page that needs no Redis', [get(node('n1'), '/version')]],
    ['a hanging chat through the balancer', [chat({ kind: 'balancer' }, 'direct', ['alpha'])]],
  ] as const)('%s stops nothing', (_, request) => {
    expect(isSent(ledgersAfter([request], REDIS_REFUSES), direct('n1', 'beta'))).toBe(true);
  });
});

describe('otherwise', () => {
  it.each([
    ['a route', [[rotation('n1')], [rotation('n2')]]],
    ['different providers', [[direct('n1', 'alpha')], [direct('n2', 'beta')]]],
  ] as const)('no chat follows once every node has left one hanging, over %s', (_, requests) => {
    expect(skipIfChatsHang(ledgersAfter(requests), direct('n1', 'gamma'))).toMatchObject({ because: 'waited-too-long' });
    expect([models, get(node('n1'), '/version')].map((read) => isSent(ledgersAfter(requests), read))).toEqual([false, true]);
  });

  it("chats go on after they have missed their route's own short time-out", () => {
    const { ledgers, send } = ledgersOf(clusterOf([], { limits: { ...LIMITS, headersTimeoutMs: 30_000 } }));
    send(get(node('n1'), '/'), 5);
    send(rotation('n1'), 500, TIMEOUT);
    expect(isSent(ledgers, direct('n1', 'gamma'))).toBe(true);
  });

  it('a provider that hangs on every node still gets its control', () => {
    const ledgers = ledgersAfter([[direct('n1', 'alpha')], [direct('n2', 'alpha')]]);
    const requests = [direct('n1', 'beta'), rotation('n1'), chat(node('n1'), 'rotation', ['alpha'])];
    expect(requests.map((request) => isSent(ledgers, request))).toEqual([true, true, false]);
  });

  it.each([
    ['one node hangs', [[rotation('n1')]]],
    ['a node has completed a chat since', [[rotation('n1')], [rotation('n2')], [direct('n2', 'gamma'), 50]]],
    [
      'every model is slow',
      [
        [rotation('n1'), 50_000],
        [rotation('n2'), 50_000],
      ],
    ],
  ] as const)('chats go on if %s', (_, requests) => {
    expect(isSent(ledgersAfter(requests), direct('n1', 'gamma'))).toBe(true);
  });
});
