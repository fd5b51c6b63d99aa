import { expect, test } from 'vitest';
import { answered } from '../../testing/checks/outcomes.js';
import { cluster, httpRequest, observed, viewOf } from '../../testing/report/a-view.js';
import { contractFor } from '../contracts/registry.js';
import { loginPageRequest } from '../engine/node-release.js';
import type { Observation } from '../model/observation.js';
import { releaseText } from './release-text.js';

const versionOn = (node: string, version: string): Observation => ({
  ...observed(httpRequest(node, { path: '/version' })),
  outcome: answered(200, { version }),
});
const DOWN = observed(httpRequest('n2', { path: '/version' }));

function textOf(observations: readonly Observation[], declared: { readonly release?: string } = {}): string {
  const view = viewOf([], observations);
  return releaseText({ ...view, ctx: { ...view.ctx, cluster: { ...cluster, ...declared } } });
}

test.each([
  ['equal nodes', [versionOn('n1', '0.100.0'), versionOn('n2', '0.100.0')], 'AISBF 0.100.0'],
  ['a mixed cluster', [versionOn('n1', '0.100.0'), versionOn('n2', '0.99.92')], 'AISBF 0.99.92 and 0.100.0'],
  ['a release that is newer than all known ones', [versionOn('n1', '1.4.0')], 'AISBF 1.4.0'],
  ['a cluster with a node that is down', [versionOn('n1', '0.99.92'), DOWN], 'AISBF 0.99.92'],
  ['nodes that show no release, although the run assumes one', [DOWN], 'AISBF release unknown'],
])('names the release of %s', (_, observations, expected) => expect(textOf(observations)).toBe(expected));

test('takes the release from the login page of a node that refuses /version', () => {
  const page = { ...observed(loginPageRequest('n1')), outcome: answered(200, 'AISBF Dashboard <span>v0.100.0</span>') };
  expect(textOf([page])).toBe('AISBF 0.100.0');
});

test('names the declared release only if no node shows one', () => {
  expect(textOf([DOWN], { release: '0.99.87' })).toBe('AISBF 0.99.87 as declared');
  expect(textOf([versionOn('n1', '0.100.0')], { release: '0.99.87' })).toBe('AISBF 0.100.0');
});

test("names the playbook's contract, whose nodes have no release", () => {
  const view = viewOf([]);
  expect(releaseText({ ...view, ctx: { ...view.ctx, contract: contractFor('playbook', undefined) } })).toBe('contract playbook');
});
