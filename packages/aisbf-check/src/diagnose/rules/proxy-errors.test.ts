import { expect, it } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { checksNamed } from '../../../testing/stored/checks-named.js';
import { diagnosed, diagnosedRerun } from '../../../testing/stored/diagnosed.js';
import { type Edit, http, httpOf, instead, patched, type Where } from '../../../testing/stored/edits.js';
import { stored } from '../../../testing/stored/records.js';

const titlesIn = (name: string): readonly string[] => diagnosed(stored(name)).findings.map(({ title }) => title);

const checks = checksNamed('node-health', 'node-models', 'identities', 'same-inventory', 'route-matrix');
const titlesWith = (edit: Edit): readonly string[] => diagnosedRerun({ checks, edits: [edit] }).findings.map(({ title }) => title);

const node = 'aisbf-3';
const page = (status: number) => answered(status, `<h1>${status} by the gateway</h1>`);

it('error pages from every node correlate with a shared firewall or proxy, and with no provider', () => {
  expect(titlesIn('firewall-rejects-everyone')).toEqual(['A firewall or proxy in front of all nodes returns errors']);
});

it('a proxy that replaces error responses has another title than one that fails', () => {
  const refusals: Where = (request, one) => http({ node })(request, one) && httpOf(one)?.status === 403;
  expect(titlesWith(instead(refusals, page(403)))).toEqual([`A proxy in front of ${node} replaces its error responses`]);
  expect(titlesWith(instead(http({ node, path: '/api/models' }), page(403)))).toEqual([
    `Some requests to ${node} get errors that are not in AISBF's format`,
  ]);
});

it.each([
  ['knows no token', 'q39-entry-of-staging', 'Tokens that the nodes accept are rejected through the balancer'],
  ['is declared with a path of a client', 's14-entry-has-wrong-path', 'An address in the cluster file has the extra path /v1'],
])('a balancer that %s', (_, name, title) => {
  expect(titlesIn(name)).toEqual([title]);
});

it('a node with some malformed responses has another title than one with malformed responses only', () => {
  const malformed = (where: Where) => titlesWith(patched(where, () => ({ status: 200, body: '{"unexpected":' })));
  expect(malformed(http({ node, path: '/health', identity: 'ops' }))).toEqual([`${node} returns malformed responses to some requests`]);
  expect(malformed(http({ node }))).toEqual([`${node} fails its health check`]);
});
