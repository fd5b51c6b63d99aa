import { expect, test } from 'vitest';
import { admin, alice, ops } from '../../testing/checks/context.js';
import { answered } from '../../testing/checks/outcomes.js';
import { type Script, type Settings, simulate } from '../../testing/specs/simulate.js';
import type { Cluster } from '../cluster-file/cluster.js';

/** Only an administrator's models include global ones. */
const nodes: Script = ({ path }) => {
  if (!path.endsWith('/models')) return undefined;
  return answered(200, { data: path.includes('root1') ? [{ source: 'global' }] : [] });
};

const overHttp = (cluster: Partial<Cluster> = {}): Settings => ({ cluster: { nodes: [{ id: 'n1', url: 'http://n1' }], ...cluster } });
const tool = (name: string) => `as: ops, request: POST /mcp/tools/call, effect: read, json: { name: ${name}, arguments: {} }`;
const ROTATIONS = tool('list_rotations');
const OWN_LISTING = 'as: alice, request: GET /api/u/alice/providers';
const ADMINS_LISTING = 'as: root1, mayFreezeConfig: true, request: GET /api/u/root1/rotations';
const { role: _, ...withoutRole } = alice;

test.each<[string, Settings?]>([
  [ROTATIONS],
  [tool('get_providers_config')],
  ['as: ops, request: POST /mcp, effect: read, json: { method: tools/call, params: { name: get_rotation_config } }'],
  [`as: ops, request: POST /mcp/tools/call, effect: read, body: '{"name": "list_rotations"}'`],
  ['as: ops, request: "GET /api/u/alice/providers/?a=1"'],
  [ADMINS_LISTING],
  [ADMINS_LISTING, overHttp({ identities: [ops, { ...admin, role: 'user' }] })],
  ['as: root1, request: GET /api/u/alice/providers'],
  ['as: desk, request: GET /dashboard/rotations'],
  [`${ROTATIONS}, expect: { status: [200, 403] }`],
  ['as: ops, steps: [{ chat: { model: alpha/m, prompt: hi } }, { request: GET /api/u/alice/rotations }]'],
  [`${ROTATIONS}, on: [balancer]`, { cluster: { entry: { url: 'http://balancer' } } }],
  [ROTATIONS, { cluster: { compareProviderSettings: false } }],
])('%s sends no step (%j)', (keys, settings = overHttp()) => {
  const { result, steps } = simulate(keys, nodes, settings);
  expect(steps).toEqual([]);
  expect(result).toMatchObject({ status: 'not-evaluated', data: { because: 'would-fetch-keys' } });
  expect(result.reason).toContain('compareProviderSettings');
});

test.each<[string, Settings?]>([
  [ROTATIONS, {}],
  [ROTATIONS, { cluster: { nodes: [{ id: 'n1', url: 'http://127.0.0.1:17765' }] } }],
  [ROTATIONS, overHttp({ compareProviderSettings: true })],
  [ROTATIONS, { ...overHttp(), probeRevision: 12 }],
  [`${ROTATIONS}, expect: { status: 403 }`],
  [`${ROTATIONS}, expect: { status: 4xx }`],
  [tool('list_autoselect')],
  [OWN_LISTING],
  [OWN_LISTING, overHttp({ identities: [ops, withoutRole] })],
  ['as: alice-desk, request: GET /dashboard/rotations'],
  ['as: ops, request: GET /api/v1/providers'],
  ['as: ops, request: GET /api/u/alice/autoselects'],
])('%s is sent (%j)', (keys, settings = overHttp()) => {
  expect(simulate(keys, nodes, settings).steps).toHaveLength(1);
});

test('a user who lists another one is not asked for its role, which would freeze its configuration', () => {
  const { sent } = simulate('as: root1, request: GET /api/u/alice/providers', nodes, overHttp());
  expect(sent).toEqual([]);
});
