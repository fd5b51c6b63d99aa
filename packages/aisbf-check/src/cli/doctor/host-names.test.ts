import { expect, test } from 'vitest';
import { clusterOf } from '../../../testing/runner/clusters.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import { hostNameComplaints, type Resolutions, resolveHostNames, sameNodeComplaints } from './host-names.js';

const found = (names: Readonly<Record<string, readonly (readonly string[])[]>>): Resolutions =>
  new Map(Object.entries(names).map(([name, sets]) => [name, sets.map((addresses) => ({ name, addresses, ms: 2 }))]));

const at = (...urls: readonly string[]): Cluster => clusterOf(urls);

test('reports the addresses of a host name, and skips IP addresses', () => {
  const cluster = at('http://a.test:1', 'http://10.0.0.9:1');
  expect(hostNameComplaints(cluster, found({ 'a.test': [['10.0.0.1']] }))).toEqual([
    { title: 'name of n1', state: 'ok', detail: 'a.test resolves to 10.0.0.1 (2 ms at most)' },
  ]);
});

test.each<readonly [string, readonly (readonly string[])[], RegExp]>([
  ['does not resolve', [[]], /does not resolve/],
  ['leads to several machines', [['10.0.0.1', '10.0.0.2']], /may reach several/],
  ['changes between lookups', [['10.0.0.1'], ['10.0.0.2']], /different addresses each time: 10.0.0.1; 10.0.0.2/],
])('the name of a node that %s is a problem', (_what, sets, says) => {
  expect(hostNameComplaints(at('http://a.test'), found({ 'a.test': sets }))).toMatchObject([
    { state: 'problem', detail: expect.stringMatching(says) },
  ]);
});

test('accepts one IPv4 and one IPv6 address for a node, and several for a balancer', () => {
  const cluster = { ...at('http://a.test'), entry: { url: 'http://balancer.test' } };
  const names = found({ 'a.test': [['10.0.0.1', 'fd00::1']], 'balancer.test': [['10.0.0.7', '10.0.0.8']] });
  expect(hostNameComplaints(cluster, names).map(({ state }) => state)).toEqual(['ok', 'ok']);
});

test('reports a node that is declared under two names', () => {
  const names = found({ 'a.test': [['10.0.0.1']], 'b.test': [['10.0.0.1']] });
  expect(sameNodeComplaints(at('http://a.test:17765', 'http://b.test:17765'), names)).toMatchObject([
    { title: 'address of n2', state: 'problem', detail: 'is that of n1: they are one node, declared twice' },
  ]);
});

test.each<readonly [string, Cluster]>([
  ['ports', at('http://a.test:1', 'http://b.test:2')],
  ['paths', at('http://a.test/one', 'http://a.test/two')],
  ['Host headers', { ...at(), nodes: ['one', 'two'].map((id) => ({ id, url: 'http://a.test', host: `${id}.test` })) }],
])('nodes behind one address with other %s are different ones', (_what, cluster) => {
  expect(sameNodeComplaints(cluster, found({ 'a.test': [['10.0.0.1']], 'b.test': [['10.0.0.1']] }))).toEqual([]);
});

test('with the system resolver, localhost is 127.0.0.1 and an unknown name does not resolve', async () => {
  const cluster = at('http://127.0.0.1:9', 'http://localhost:9', 'http://nowhere.invalid:9');
  const names = await resolveHostNames(cluster);
  expect(sameNodeComplaints(cluster, names)).toMatchObject([{ title: 'address of n2' }]);
  expect(hostNameComplaints(cluster, names)).toMatchObject([
    { title: 'name of n2', state: 'ok' },
    { title: 'name of n3', state: 'problem', detail: expect.stringMatching(/nowhere\.invalid does not resolve/) },
  ]);
});
