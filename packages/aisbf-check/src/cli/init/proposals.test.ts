import { expect, test } from 'vitest';
import type { BalancerResponse, DiscoveredNode } from './discovery/observations.js';
import { proposeIds } from './propose-ids.js';
import { prefixDoubt, proposePrefixes } from './propose-prefixes.js';
import { proposeRole } from './propose-role.js';
import { proposeRoutes, routesToWrite } from './propose-routes.js';
import { isFullyMatched, proposeUpstream, upstreamValue } from './propose-upstream.js';
import { idsProblem, modelsProblem, nodesProblem, prefixProblem, urlProblem, variableProblem } from './validators.js';

const node = (url: string, more: Partial<DiscoveredNode> = {}): DiscoveredNode => ({
  url,
  headers: {},
  addresses: [],
  providers: ['p'],
  rotations: [],
  autoselects: [],
  ...more,
});

const through = (header: string, values: readonly string[], own?: readonly string[]): readonly BalancerResponse[] =>
  values.map((value, index) => ({
    headers: { date: `day ${index}`, server: 'edge', 'x-request-id': `id-${index}`, [header]: value },
    ...(own?.[index] === undefined ? {} : { ownAddress: own[index] }),
  }));

const A = node('http://10.0.0.1:8000');
const B = node('http://10.0.0.2:8000');

test.each([
  ['10.0.0.1:8000', /no scheme.*http:\/\/10\.0\.0\.1:8000/],
  ['ftp://a', /http or https, not ftp/],
  ['http://', /not a valid URL/],
  ['http://a:99999', /99999 is above 65535/],
  ['http://a/?x=1', /query/],
])('an address is refused with its own reason: %s', (text, why) => {
  expect(urlProblem(text)).toMatch(why);
});

test('a login in an address is refused and not repeated', () => {
  expect(urlProblem('http://me:hunter2@a')).toMatch(/remove the login/);
  expect(urlProblem('http://me:hunter2@a')).not.toContain('hunter2');
  expect(urlProblem('https://a.test/base')).toBeUndefined();
});

test('several addresses must differ, and so must their names', () => {
  expect(nodesProblem('')).toMatch(/at least one/);
  expect(nodesProblem('http://a http://a/')).toMatch(/twice/);
  expect(nodesProblem('n=http://a, n=http://b')).toMatch(/id n appears twice/);
  expect(nodesProblem('n=http://a, http://b')).toBeUndefined();
  expect(idsProblem(['a b'])).toMatch(/not a node id/);
});

test('rejects a secret as a variable name without quoting it', () => {
  expect(variableProblem('sk-live-771!')).toMatch(/not the secret/);
  expect(variableProblem('sk-live-771!')).not.toContain('771');
  expect(variableProblem('OPS_TOKEN')).toBeUndefined();
  expect(prefixProblem('aisbf:*')).toMatch(/wildcards/);
  expect(modelsProblem('autoselect/x, nonsense')).toMatch(/nonsense is not a model/);
});

test('prefers entered ids, then balancer names, then host names, then numbers', () => {
  const nodes = [{ url: 'http://eins.lan:1' }, { url: 'http://zwei.lan:1' }];
  expect(proposeIds(nodes, new Map())).toEqual(['eins', 'zwei']);
  const called = new Map([
    ['http://eins.lan:1', 'blue'],
    ['http://zwei.lan:1', 'green'],
  ]);
  expect(proposeIds(nodes, called)).toEqual(['blue', 'green']);
  expect(proposeIds([{ url: 'http://10.0.0.1:1' }, { url: 'http://10.0.0.2:1' }], new Map())).toEqual(['n1', 'n2']);
  expect(proposeIds([{ id: 'n2', url: 'http://10.0.0.1:1' }, { url: 'http://10.0.0.2:1' }], new Map())).toEqual(['n2', 'node-2']);
});

test('finds a header of any name whose values are node addresses', () => {
  const [best] = proposeUpstream([A, B], through('x-blah', ['10.0.0.1:8000', '10.0.0.2:8000', '10.0.0.1:8000']));
  expect(best?.header).toBe('x-blah');
  expect(best && isFullyMatched(best)).toBe(true);
  expect(upstreamValue({ id: 'n1', url: A.url }, '10.0.0.1:8000')).toBeUndefined();
});

test('matches a value to a node by resolved address, by its own header or by its redirect', () => {
  const named = [node('http://a.lan', { addresses: ['10.1.1.1:80'] }), node('http://b.lan', { addresses: ['10.1.1.2:80'] })];
  expect(proposeUpstream(named, through('x-up', ['10.1.1.2:80', '10.1.1.1:80']))[0]?.nodeOf.get('10.1.1.2:80')).toBe('http://b.lan');
  const own = [node('http://10.0.0.1:1', { headers: { 'x-node': 'blue' } }), node('http://10.0.0.2:1', { headers: { 'x-node': 'green' } })];
  expect(proposeUpstream(own, through('x-node', ['green', 'blue', 'blue']))[0]?.nodeOf.get('green')).toBe('http://10.0.0.2:1');
  const self = [
    node('http://10.0.0.1:1', { ownAddress: '172.17.0.2:17765' }),
    node('http://10.0.0.2:1', { ownAddress: '172.17.0.3:17765' }),
  ];
  const sights = through('x-up', ['one', 'two', 'one'], ['172.17.0.3:17765', '172.17.0.2:17765', '172.17.0.3:17765']);
  const [best] = proposeUpstream(self, sights);
  expect([...(best?.nodeOf ?? [])]).toEqual([
    ['one', 'http://10.0.0.2:1'],
    ['two', 'http://10.0.0.1:1'],
  ]);
  expect(upstreamValue({ id: 'n2', url: 'http://10.0.0.2:1' }, 'one')).toBe('one');
  expect(upstreamValue({ id: 'one', url: 'http://10.0.0.2:1' }, 'one')).toBeUndefined();
});

test('after a failover the last of several upstreams responded', () => {
  const [best] = proposeUpstream([A, B], through('x-up', ['10.0.0.1:8000, 10.0.0.2:8000', '10.0.0.1:8000']));
  expect(best?.values).toEqual(['10.0.0.2:8000', '10.0.0.1:8000']);
});

test('ignores request ids, constants and timestamps, and proposes repeating values as unmatched', () => {
  expect(proposeUpstream([A, B], through('x-served', ['same', 'same', 'same']))).toEqual([]);
  expect(proposeUpstream([A, B], [])).toEqual([]);
  const [unknown] = proposeUpstream([A, B], through('x-up', ['blue', 'green', 'blue']));
  expect(unknown?.header).toBe('x-up');
  expect(unknown && isFullyMatched(unknown)).toBe(false);
});

test('does not match by a redirect address that two nodes share', () => {
  const same = [node('http://10.0.0.1:1', { ownAddress: 'ai.test' }), node('http://10.0.0.2:1', { ownAddress: 'ai.test' })];
  const [best] = proposeUpstream(same, through('x-up', ['one', 'two', 'one'], ['ai.test', 'ai.test', 'ai.test']));
  expect(best?.nodeOf.size).toBe(0);
});

test('routes: autoselects before rotations before models, each with the number of nodes that list it', () => {
  const one = { ...A, autoselects: ['chat'], rotations: ['r'] };
  const two = { ...B, autoselects: ['chat'] };
  const tokens = [{ url: A.url, accepted: true, models: ['p/m', 'rotation/r', 'autoselect/chat'] }];
  const proposals = proposeRoutes([one, two], tokens, { routes: ['user-provider/mine'] });
  expect(proposals).toEqual([
    { model: 'autoselect/chat', kind: 'autoselect', nodes: 2 },
    { model: 'rotation/r', kind: 'rotation', nodes: 1 },
    { model: 'user-provider/mine', kind: 'own', nodes: 1 },
    { model: 'p/m', kind: 'model', nodes: 1 },
  ]);
  expect(routesToWrite(proposals)).toEqual(['autoselect/chat', 'rotation/r', 'user-provider/mine']);
  expect(routesToWrite(proposals.slice(3))).toEqual(['p/m']);
});

test('infers admin from visible global routes, and user only if the node has some', () => {
  expect(proposeRole({ routes: [], role: 'admin' }, A)).toBe('admin');
  expect(proposeRole({ routes: [], role: 'user' }, { ...A, rotations: ['r'] })).toBe('user');
  expect(proposeRole({ routes: [], role: 'user' }, A)).toBeUndefined();
  expect(proposeRole({ routes: [], role: 'user', problem: 'HTTP 500' }, { ...A, rotations: ['r'] })).toBeUndefined();
});

test('prefixes are what precedes the names that AISBF itself writes', () => {
  const keys = [
    'aisbf:aisbf:provider_disabled:p',
    'aisbf:prod:aisbf:provider_manual_disabled:global:p',
    'aisbf:prod:aisbf:provider_manual_disabled:global:q',
    'aisbf:prod:response:endpoint:http://u|model:m|msgs:0123456789abcdef|temp:1.0',
    'sessions:endpoint',
  ];
  expect(proposePrefixes(keys)).toEqual({ cache: ['aisbf:prod:', 'aisbf:'], response: ['aisbf:prod:response:'] });
});

test('chooses a prefix only if the keys show exactly one', () => {
  expect(prefixDoubt('the cache', ['a:'])).toBeUndefined();
  expect(prefixDoubt('the cache', ['a:', 'b:'])).toBe('the prefix of the cache could be "a:" or "b:"');
  expect(prefixDoubt('the cache', [])).toBe('no key in Redis shows the prefix of the cache');
});
