import { expect, it } from 'vitest';
import { baseCluster } from '../../../../testing/checks/context.js';
import { contextWithSpec, simulate } from '../../../../testing/specs/simulate.js';
import type { Cluster } from '../../../cluster-file/cluster.js';
import { specs } from './check.js';

const PODS = { dns: [{ id: 'pods', url: 'https://pods.test' }] };

it.each<[string, (string | undefined)[], Partial<Cluster>?]>([
  ['on: nodes, request: GET /x', ['n1', 'n2', 'n3']],
  ['on: [n2], request: GET /x', ['n2'], PODS],
  ['sql: SELECT 1', [undefined]],
  ['steps: [{ request: GET /x }, { sql: SELECT 1 }]', ['n1', 'n2', 'n3', 'balancer']],
])('a spec with %s has tests on %j', (keys, targets, cluster = {}) => {
  expect(specs.cells(contextWithSpec(keys, { cluster })).map(({ node, entry }) => node ?? entry)).toEqual(targets);
});

it.each(['root1', 'nobody'])('a spec that writes as alice sends nothing if the test user is %s', (testUser) => {
  const identities = baseCluster.identities.map((identity) => ({ ...identity, harness: identity.id === testUser }));
  const { result, sent } = simulate('as: alice, steps: [{ request: GET /x }, { request: PUT /x }]', undefined, { cluster: { identities } });
  expect([result.reason, sent]).toEqual([expect.stringContaining('only the dedicated test user'), []]);
});
