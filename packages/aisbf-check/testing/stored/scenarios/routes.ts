import type { Cluster, Route } from '../../../src/cluster-file/cluster.js';
import { adminsOnly, answered } from '../../checks/outcomes.js';
import { type Edit, http, instead, patched, taking, type Where } from '../edits.js';
import { both, serverError, withModel } from './parts.js';
import { edited, type Scenario } from './scenario.js';

const ROUTES = ['node-health', 'route-matrix'];

const withRouteChanged =
  (routeId: string, change: Partial<Route>) =>
  ({ routes }: Cluster) => ({ routes: routes.map((route) => (route.id === routeId ? { ...route, ...change } : route)) });

const withOnlyRoutes =
  (...ids: readonly string[]) =>
  ({ routes }: Cluster) => ({ routes: routes.filter(({ id }) => ids.includes(id)) });

/** Simulates the runner, which skips chats that may reach a provider that has failed. */
const skipped = (where: Where): Edit =>
  instead(where, { kind: 'withheld', because: 'would-trip-cooldown', detail: 'a provider failed before' });

const isFirstTry: Where = (request) => request.kind === 'http' && request.chat?.again !== undefined;
const failAtNode = (...providers: readonly string[]): Edit => instead(withModel(new RegExp(`"(${providers.join('|')})/`)), serverError);

/** Diagnosis tests for faults of routes. Each has a title, the expected finding, and the edits to a stored run that simulate the fault. */
export const ofRoutes: readonly Scenario[] = [
  edited('a route expects another text than every node returns', 'route-expectation-fails: route direct-alpha', {
    checks: ROUTES,
    cluster: withRouteChanged('direct-alpha', { expect: { status: 200, content: 'Paris' } }),
  }),
  edited('a user without the role admin is listed for a global route', 'route-needs-admin: identity bob', {
    checks: ROUTES,
    cluster: withRouteChanged('support-private', { model: 'rotation:chat-quick', identities: ['bob'], listsIdentities: true }),
    edits: [instead(both(withModel(/rotation/), http({ identity: 'bob' })), adminsOnly)],
  }),
  edited('a provider has a type that the release cannot call', 'release-defect: provider beta', {
    checks: ROUTES,
    cluster: withOnlyRoutes('direct-beta', 'direct-alpha'),
    edits: [patched(http({ path: '/api/v1/providers' }), ({ body }) => ({ body: body.replace('"kilo"', '"groq"') })), failAtNode('beta')],
  }),
  edited('the direct chat that precedes a rotation gets a bare 500', 'provider-probe-fails: provider alpha', {
    checks: ROUTES,
    cluster: withOnlyRoutes('support-private', 'direct-beta'),
    edits: [failAtNode('alpha'), skipped(withModel(/rotation/))],
    unexplained: ['aisbf-1', 'aisbf-2', 'aisbf-3', '-'].flatMap((node) =>
      ['ops', 'admin'].map((identity) => `route-matrix/${node}/${identity}/support-private/${node === '-' ? 'balancer' : 'direct'}/-`),
    ),
  }),
  edited('the first chats over one route are late, and the second ones in time', 'tests-flaky: provider gamma, route direct-gamma', {
    checks: ['latency'],
    cluster: withOnlyRoutes('direct-alpha', 'direct-gamma'),
    edits: [taking(both(withModel(/"gamma\//), isFirstTry), 9000)],
  }),
  edited('the first chats are late while the database stalls', 'database-slow: store mysql', {
    record: 'mysql-stalls',
    checks: ['latency', 'database-state'],
    edits: [taking(isFirstTry, 9000)],
  }),
  edited('an autoselect has no members', 'route-empty: route chat-default', {
    checks: ['node-health', 'same-inventory'],
    edits: [
      instead(http({ path: '/api/autoselect' }), answered(200, { 'chat-default': { model_name: 'chat-default', available_models: [] } })),
    ],
  }),
];
