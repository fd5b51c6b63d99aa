import { expect, it } from 'vitest';
import { baseCluster } from '../../testing/checks/context.js';
import { contextWithSpec, simulate } from '../../testing/specs/simulate.js';
import { specs } from '../checks/verify/specs/check.js';
import type { Cluster } from '../cluster-file/cluster.js';
import { specsOf } from './file/load-specs.js';
import { checksOfSpecs, type SpecFilter, selectedSpecs } from './select-specs.js';
import { failedKeyOf, specNameOf } from './short-forms.js';
import { capturesSecret } from './spec-of.js';

it.each<[SpecFilter, string[] | undefined]>([
  [{}, undefined],
  [{ tags: ['x'] }, ['a', 'b']],
  [{ tags: ['x'], specs: ['b', 'c'] }, ['b']],
])('the filter %j selects %j', (filter, names) => {
  const file = '[{ name: a, tags: [x, y], request: GET /a }, { name: b, tags: x, request: GET /b }, { name: c, request: GET /c }]';
  expect(selectedSpecs(specsOf(file, baseCluster), filter)).toEqual(names);
});

it.each([
  [[], ['specs']],
  [['route support'], ['route-matrix']],
  [
    ['route direct-alpha', 's'],
    ['route-matrix', 'latency', 'cost', 'specs'],
  ],
])('selecting %j runs the checks %j', (names, checks) => {
  expect(checksOfSpecs(baseCluster, names)).toEqual(checks);
});

it.each([
  ['consistency', 'consistency p', 'status'],
  ['latency', 'route r', 'maxLatencyMs'],
  ['route-matrix', 'route r', 'status'],
  ['node-health', undefined, 'status'],
])('a failure of %s is shown under the name %s, at the key %s', (check, name, key) => {
  const testCase = { check, route: 'r', part: 'p' };
  expect([specNameOf(testCase), failedKeyOf(testCase, 'status')]).toEqual([name, key]);
});

const PODS = { dns: [{ id: 'pods', url: 'https://pods.test' }] };

it.each<[string, (string | undefined)[], Partial<Cluster>?]>([
  ['on: nodes, request: GET /x', ['n1', 'n2', 'n3']],
  ['on: [n2], request: GET /x', ['n2'], PODS],
  ['sql: SELECT 1', [undefined]],
  ['steps: [{ request: GET /x }, { sql: SELECT 1 }]', ['n1', 'n2', 'n3', 'balancer']],
])('a spec with %s has tests on %j', (keys, targets, cluster = {}) => {
  expect(specs.cells(contextWithSpec(keys, { cluster })).map(({ node, entry }) => node ?? entry)).toEqual(targets);
});

it.each([true, false])('a spec counts as capturing a secret if one capture has secret: %s', (isSecret) => {
  const { cluster } = contextWithSpec(
    `steps: [{ request: GET /x, capture: { a: a, b: { json: b, secret: ${isSecret} } } }, { request: GET /y }]`,
  );
  expect(capturesSecret(cluster, { check: 'specs', part: 's' })).toBe(isSecret);
});

it.each(['root1', 'nobody'])('a spec that writes as alice sends nothing if the test user is %s', (testUser) => {
  const identities = baseCluster.identities.map((identity) => ({ ...identity, harness: identity.id === testUser }));
  const { result, sent } = simulate('as: alice, steps: [{ request: GET /x }, { request: PUT /x }]', undefined, { cluster: { identities } });
  expect([result.reason, sent]).toEqual([expect.stringContaining('only the dedicated test user'), []]);
});
