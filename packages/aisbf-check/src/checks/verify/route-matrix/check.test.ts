import { expect, test } from 'vitest';
import { adminsOnly, answered } from '../../../../testing/checks/outcomes.js';
import { type Edit, http, instead } from '../../../../testing/stored/edits.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { rerun } from '../../../../testing/stored/rerun.js';
import type { Cluster } from '../../../cluster-file/cluster.js';
import { MARKER_IN_JSON } from '../../../model/cache-marker.js';
import { routeMatrix } from './check.js';

const DIRECT = 'aisbf-3/ops/direct-alpha/direct/-';
const expecting = (expect: object): Partial<Cluster> => ({
  routes: [{ id: 'direct-alpha', model: 'alpha/chat-model', identities: ['ops'], expect: { status: 200, ...expect } }],
});
const chatsGet = (status: number, body: unknown): readonly Edit[] => [
  instead(http({ node: 'aisbf-3', chat: true }), answered(status, body)),
];

// Test cases of stored faults have random names, so the data show the kind of each route.
goesRed(routeMatrix, [
  {
    fault: 'down',
    record: 'node-down@aisbf-2',
    test: 'aisbf-2/ops/direct-alpha/direct/-',
    code: 'no-answer',
    data: { class: 'refused', kind: 'direct', provider: 'alpha' },
    stillGreen: ['aisbf-1/ops/direct-alpha/direct/-'],
  },
  {
    fault: 'down',
    record: 'node-down@aisbf-2',
    test: 'aisbf-2/ops/support-private/direct/-',
    code: 'no-answer',
    data: { kind: 'rotation' },
  },
  {
    fault: 'provider down',
    record: 'node-cannot-reach-provider@aisbf-3-gamma',
    test: 'aisbf-3/ops/direct-gamma/direct/-',
    code: 'upstream-failed',
    data: { provider: 'gamma', meaning: 'upstream-failed', status: 500 },
    stillGreen: ['aisbf-3/ops/support-private/direct/-', 'aisbf-1/ops/direct-gamma/direct/-'],
  },
  {
    fault: 'no such rotation',
    record: 'node-lacks-rotation@aisbf-3',
    test: 'aisbf-3/admin/support-private/direct/-',
    code: 'route-unknown',
    data: { kind: 'rotation', status: 400 },
    stillGreen: ['aisbf-1/admin/support-private/direct/-'],
  },
  {
    fault: 'on sqlite',
    record: 'node-on-sqlite@aisbf-2',
    test: 'aisbf-2/bob/bob-own/direct/-',
    code: 'refused',
    data: { refusal: 'unknown-token', kind: 'user-provider' },
  },
  { fault: 'node errors', record: 'node-errors@aisbf-1', test: 'aisbf-1/ops/direct-gamma/direct/-', code: 'internal-error' },
  {
    fault: 'cooldown',
    test: DIRECT,
    status: 'unknown',
    code: 'in-cooldown',
    edits: chatsGet(503, { detail: 'Provider temporarily unavailable' }),
  },
  {
    fault: 'client rate limit',
    test: DIRECT,
    code: 'rate-limited',
    data: { by: 'client' },
    edits: chatsGet(429, { error: 'Too many requests', retry_after: 59 }),
  },
  {
    fault: 'upstream rate limit',
    test: DIRECT,
    code: 'rate-limited',
    data: { by: 'upstream' },
    edits: chatsGet(429, { detail: "Error code: 429 - {'error': 'x'}" }),
  },
  {
    fault: 'gateway',
    test: DIRECT,
    code: 'gateway-error',
    edits: chatsGet(502, '<html>Bad Gateway</html>'),
  },
  {
    fault: 'provider unknown',
    test: DIRECT,
    code: 'provider-unknown',
    edits: chatsGet(404, { detail: 'Not found' }),
  },
  { fault: 'malformed response', test: DIRECT, code: 'garbage', edits: chatsGet(200, '<html>') },
  {
    fault: 'unexpected content',
    test: DIRECT,
    code: 'unexpected-content',
    cluster: expecting({ content: '^nothing$' }),
  },
  {
    fault: 'unexpected status',
    test: DIRECT,
    code: 'unexpected-status',
    cluster: expecting({ status: 403 }),
  },
  {
    fault: 'a global route that only administrators reach',
    test: 'aisbf-1/alice/x/direct/-',
    code: 'role-missing',
    cluster: { routes: [{ id: 'x', model: 'rotation/support-private-rotation', identities: ['alice'], expect: { status: 200 } }] },
    edits: [instead(http({ chat: true }), adminsOnly)],
  },
  {
    fault: 'user rotation',
    test: 'aisbf-1/alice/x/direct/-',
    code: 'internal-error',
    edits: [instead(http({ chat: true }), answered(500, { detail: "'dict' object has no attribute 'providers'" }))],
    cluster: { routes: [{ id: 'x', model: 'user-rotation/support-private-rotation', identities: ['alice'], expect: { status: 200 } }] },
  },
]);

test('routes over one model each send their own prompt, unique on every node, and quote the response', () => {
  const route = (id: string, more: object) => ({ id, model: 'alpha/chat-model', identities: ['ops'], expect: { status: 200, ...more } });
  const routes = [route('price', { prompt: 'Is it $& or $1?', content: '^nothing$' }), route('hi', { prompt: 'Say hi.' })];
  const { results, sent } = rerun({ checks: [routeMatrix], cluster: { routes } });
  const bodies = new Set(sent.flatMap((one) => (one.kind === 'http' && one.to.kind === 'node' ? [JSON.stringify(one.body ?? null)] : [])));
  for (const prompt of ['"Is it $& or $1?"', '"Say hi."'])
    expect([...bodies].filter((body) => body.replace(MARKER_IN_JSON, '').includes(prompt))).toHaveLength(3);
  expect(results.get('route-matrix/aisbf-3/ops/price/direct/-')?.reason).toMatch(/the response ".+" does not match \^nothing\$/);
  expect(results.get('route-matrix/aisbf-3/ops/hi/direct/-')?.reason).toMatch(/the response was ".+"/);
});

test("a refused chat quotes the node's error, and keeps our code for it in the data", () => {
  const { results } = rerun({ checks: [routeMatrix], edits: chatsGet(403, { error: 'Invalid authentication token' }) });
  expect(results.get(`route-matrix/${DIRECT}`)).toMatchObject({
    reason: 'direct-alpha as ops through aisbf-3: the chat did not complete (refused): "Invalid authentication token"',
    data: { refusal: 'unknown-token' },
  });
});
