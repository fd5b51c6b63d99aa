import { expect, it } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { checksNamed } from '../../../testing/stored/checks-named.js';
import { diagnosedRerun } from '../../../testing/stored/diagnosed.js';
import { http, httpOf, instead, patched, type Where } from '../../../testing/stored/edits.js';
import { stored } from '../../../testing/stored/records.js';
import type { RerunOptions } from '../../../testing/stored/rerun.js';
import { diagnosedWith } from '../../../testing/stored/scenarios/scenario.js';

const checks = checksNamed('node-health', 'same-inventory', 'route-matrix');
const said = (options: RerunOptions): readonly string[] =>
  diagnosedRerun({ checks, ...options }).findings.map(({ severity, title }) => `${severity}: ${title}`);

/** Selects the direct chats with alpha. If nodes are given, selects the chats that they served, also through the balancer. */
const overAlpha =
  (...nodes: readonly string[]): Where =>
  (request, one) =>
    http({ chat: true })(request, one) &&
    request.factors.provider === 'alpha' &&
    (nodes.length === 0 || nodes.includes(request.factors.node ?? httpOf(one)?.servedBy?.node ?? ''));

const saying = (where: Where, status: number, detail: string) => patched(where, () => ({ status, body: JSON.stringify({ detail }) }));

it.each([
  [
    503,
    "Provider 'alpha' is manually disabled from the dashboard (re-enable it there)",
    'Provider alpha is manually disabled on every node',
  ],
  [503, "Provider 'alpha' is in failure cooldown for another 200s", 'Provider alpha is in cooldown on every node'],
  [500, "Client error '404 Not Found' for url 'http://alpha'", 'Calls to provider alpha fail with HTTP 404'],
  [500, 'Error code: 404 - The model `chat-model` does not exist', 'Provider alpha returns an error about the requested model'],
  [500, 'Error code: 503 - busy', 'Calls to provider alpha fail with HTTP 503'],
  [500, 'Error code: 402 - pay first', 'Provider alpha returns a quota or credit error'],
  [500, 'Error code: 401 - no', 'Provider alpha rejects the API key of every node'],
  [500, 'Connection error.', 'Calls to provider alpha fail, and so does a declared route'],
])('%i %s is an error only where a declared route depends on the provider', (status, detail, title) => {
  // In that run each node got one chat with alpha, and all other chats that may reach it were skipped.
  const record = stored('provider-down-covered@alpha');
  const edits = [saying(overAlpha(), status, detail)];
  expect(said({ record, edits })).toEqual([`error: ${title}`]);
  const routes = record.started.cluster.routes.filter(({ model }) => !model.startsWith('alpha/'));
  expect(said({ record, edits, cluster: { routes } })).toEqual([expect.stringMatching(/^warning: .*rovider alpha/)]);
});

it('fails the run and blames no node if an overloaded provider rejects one chat of a route', () => {
  const call: Where = (request, one) => overAlpha()(request, one) && http({ node: 'aisbf-3', identity: 'ops' })(request, one);
  expect(said({ edits: [instead(call, answered(500, { detail: 'Error code: 503 - The server is overloaded' }))] })).toEqual([
    'error: One call to provider alpha failed; the others succeeded',
  ]);
});

it.each(['Error code: 401 - wrong key', 'Connection error.'])('%s on two nodes is a matter of these nodes', (detail) => {
  expect(said({ edits: [saying(overAlpha('aisbf-2', 'aisbf-3'), 500, detail)] }).join()).toMatch(/aisbf-2.*aisbf-3/);
});

it('a rotation with a missing member is a warning while it has another, and one over a rotation is none', () => {
  const withMember = (member: string) => {
    const first = /("support-private-rotation":.*?"provider_id":")alpha/;
    return said({ edits: [patched(http({ path: '/api/rotations' }), ({ body }) => ({ body: body.replace(first, `$1${member}`) }))] });
  };
  expect(withMember('typo')).toEqual(['warning: Route support-private names a provider that no node has']);
  expect(withMember('chat-thorough')).toEqual([]);
});

it('a release is too old only before the oldest recorded one', () => {
  // Without same-version, which would hold it against the declared release.
  const withRelease = (version: string) =>
    said({
      checks: checksNamed('node-health', 'same-inventory'),
      edits: [instead(http({ path: '/version', identity: 'ops' }), answered(200, { version }))],
    });
  expect(withRelease('0.99.80')).toEqual(['warning: AISBF 0.99.80 is too old for aisbf-check']);
  expect(withRelease('0.99.83')).toEqual([]);
});

it('says nothing about what Redis holds if the cluster file has none', () => {
  const edits = [saying(overAlpha(), 503, "Provider 'alpha' is manually disabled")];
  const { findings } = diagnosedWith({ checks: ['node-health', 'same-inventory', 'route-matrix'], edits, undeclared: ['redis'] });
  const facts = findings.flatMap(({ evidence }) => evidence.facts);
  expect(facts).toContain('MySQL has no manual switch for alpha');
  expect(facts.join()).not.toContain('Redis has');
});
