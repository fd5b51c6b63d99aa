import { expect, test } from 'vitest';
import { specCluster } from '../../testing/specs/spec-cluster.js';
import type { Route } from '../cluster-file/cluster.js';
import { specsOf } from '../specs/file/load-specs.js';
import { routesOf } from './declared-routes.js';

const chat = (model: string, fields = ''): string => `chat: { model: "${model}", prompt: hi, ${fields} }`;
const FAST = chat('rotation:fast');

function clusterWith(specs: readonly string[], routes: readonly Route[] = []) {
  return { ...specCluster, routes, specs: specsOf(specs.map((keys, index) => `- { name: s${index}, ${keys} }`).join('\n'), specCluster) };
}

const routesIn = (...file: Parameters<typeof clusterWith>) => routesOf({ cluster: clusterWith(...file) });

test.each([
  `as: shop, ${FAST}`,
  `as: shop, ${FAST}, on: balancer, severity: warning`,
  `as: ops, steps: [{ request: GET /health }, { as: shop, ${FAST} }]`,
  'as: shop, request: POST /api/u/shop/chat/completions, json: { model: rotation/fast, messages: [] }',
  'as: shop, request: POST /api/rotations/chat/completions, json: { model: fast, messages: [] }',
])('%s declares a route', (spec) => {
  expect(routesIn([spec])).toMatchObject([{ id: 'fast', model: 'rotation/fast', identities: ['shop'] }]);
});

test.each([
  `as: shop, ${FAST}, skip: later`,
  `as: shop, ${FAST}, expect: { refused: true }`,
  `as: shop, ${FAST}, expect: { status: [200, 503] }`,
  `as: shop, ${FAST}, on: [aisbf-1]`,
  `as: nobody, ${FAST}`,
  `as: shop, ${chat('rotation:fast-{{unique}}')}`,
  `as: desk, steps: [{ request: POST /dashboard/api/rotation }, { as: probe, ${FAST} }]`,
  'as: shop, request: POST /api/u/shop/embeddings, json: { model: alpha/embed, input: hi }',
])('%s declares none', (spec) => {
  expect(routesIn([spec])).toEqual([]);
});

test('specs with one model share a route, and routes of two kinds get different ids', () => {
  const routes = routesIn([`as: shop, ${FAST}`, `as: [ops, shop], ${chat('rotation/fast')}`, `as: ops, ${chat('autoselect:fast')}`]);
  expect(routes.map(({ id, identities }) => `${id} ${identities}`)).toEqual(['fast shop,ops', 'autoselect/fast ops']);
});

test('a model under routes is not declared again', () => {
  const listed = { id: 'chat', model: 'rotation/fast', identities: ['ops'], expect: { status: 200 } };
  expect(routesIn([`as: ops, ${FAST}`], [listed])).toEqual([listed]);
});

test('a route streams only if all its specs do', () => {
  const streamed = `as: ops, ${chat('rotation:fast', 'stream: true')}`;
  expect(routesIn([streamed])[0]?.expect.streaming).toBe(true);
  expect(routesIn([streamed, `as: ops, ${FAST}`])[0]?.expect.streaming).toBeUndefined();
});

test("a route takes over a spec's time-out only if that is longer than the default", () => {
  expect([500, 300_000].map((ms) => routesIn([`as: ops, ${FAST}, timeoutMs: ${ms}`])[0]?.timeoutMs)).toEqual([undefined, 300_000]);
});

test('the routes that a record states outrank its specs', () => {
  expect(routesOf({ cluster: clusterWith([`as: ops, ${FAST}`]), specRoutes: [] })).toEqual([]);
});
