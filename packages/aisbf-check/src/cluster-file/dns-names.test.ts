import { expect, test } from 'vitest';
import { addressesOf } from './addresses.js';
import { machinesAmong, missingNodeIds, nodeOf } from './dns-names.js';
import { parseCluster } from './load.js';
import { proxyFor } from './proxy-for.js';
import { withProxy } from './with-proxy.js';

const DNS = 'dns: "https://pods.ai:8443/aisbf"';

function parse(text: string, warn?: (message: string) => void) {
  return parseCluster(text, { file: 'aisbf-check.yaml', env: {}, readFile: () => '', warn: ({ message }) => warn?.(message) });
}

test.each([
  [`[{ ${DNS}, count: 2 }]`, ['node-1', 'node-2']],
  [`[{ id: pod, ${DNS} }]`, ['pod-1']],
  [`["http://a", { ${DNS}, count: 2 }]`, ['node-1', 'node-2-1', 'node-2-2']],
])('before a lookup, %s has the nodes %j', (nodes, ids) => {
  expect(parse(`nodes: ${nodes}`).nodes.map(({ id }) => id)).toEqual(ids);
});

test.each([
  [`{ ${DNS}, url: "http://a" }`, 'cannot be combined with dns'],
  ['{ id: a, url: "http://a", count: 3 }', 'write dns in its place'],
  [`{ ${DNS}, count: 0 }`, 'nodes[0].count'],
  [`{ ${DNS}, upstream: a }`, 'applies to one node'],
  ['{ dns: pods.ai }', 'not a valid address'],
  [`{ id: pod, ${DNS} }, { id: pod-7, url: "http://a" }`, 'pod-7 is taken'],
])('nodes: [%s] is a mistake', (nodes, message) => {
  expect(() => parse(`nodes: [${nodes}]`)).toThrow(message);
});

test('a waiver of a position gets a warning', () => {
  const warnings: string[] = [];
  const waiver = '{ finding: node-slow, culprits: [pod-2], reason: r, expires: 2030-01-01 }';
  parse(`nodes: [{ id: pod, ${DNS} }]\nwaivers: [${waiver}]`, (message) => warnings.push(message));
  expect(warnings).toEqual([expect.stringContaining('pod-2 is another node after each rollout')]);
});

test.each([
  [['10.0.0.10', 'fd00::1', '10.0.0.9', 'fd00::2', '10.0.0.9'], '10.0.0.9 10.0.0.10'],
  [['10.0.0.1', 'fd00::2', 'fd00::1'], 'fd00::1 fd00::2'],
])('the addresses %j are the machines %s', (addresses, machines) => {
  expect(machinesAmong(addresses).join(' ')).toBe(machines);
});

test('a node keeps the path, the Host header, the TLS name and the proxy exemption of its name', () => {
  const declared = parse(`nodes: [{ ${DNS}, count: 2 }]`);
  const name = { id: 'node', url: 'https://pods.ai:8443/aisbf', count: 2, addresses: ['fd00::1'] };
  const node = nodeOf(name, 0, 'fd00::1');
  expect(node).toMatchObject({ url: 'https://[fd00::1]:8443/aisbf', host: 'pods.ai:8443', tls: { serverName: 'pods.ai' } });
  const cluster = { ...declared, dns: [name], nodes: [node] };
  const proxyWith = (NO_PROXY: string) => proxyFor(node.url, withProxy(cluster, 'env', { HTTPS_PROXY: 'http://p:1', NO_PROXY }).proxy);
  expect([proxyWith('.ai'), proxyWith('.example')]).toEqual([undefined, { url: 'http://p:1' }]);
  expect(addressesOf(cluster)).toEqual(addressesOf(declared));
  expect(missingNodeIds(cluster)).toEqual(['node-2']);
  expect(missingNodeIds({ ...cluster, dns: [{ ...name, count: 1, addresses: ['fd00::1', 'fd00::2'] }] })).toEqual([]);
});
