import type { Outcome } from '../../../src/model/observation.js';
import { answered } from '../../checks/outcomes.js';
import { AUTHENTICATION_OFF_ON_THIRD, authenticationOffOn, separateSessionSecrets } from '../choices.js';
import { type Edit, http, httpOf, instead, patched, type Where } from '../edits.js';
import { namedIn } from '../random-names.js';
import { both, responding, toCluster, toNodes, unknownToken, withModel } from './parts.js';
import { edited, type Scenario } from './scenario.js';

const node = 'aisbf-3';
const ACCESS = ['node-health', 'identities', 'auth-matrix'];

const onOtherUsersPath: Where = (_, one) => httpOf(one)?.body.includes('your own user-specific') === true;
const acceptOnOtherUsersPath = (where: Where): Edit =>
  instead(
    both(where, http({ method: 'GET' }), onOtherUsersPath),
    answered(400, { detail: "Invalid config type. Use 'providers', 'rotations', or 'autoselects'" }),
  );

/** Makes the named change never become visible on the node `only`, or by default on every node. */
const neverShows = (name: string, only?: string): Edit =>
  responding((response) => {
    if (response.kind !== 'convergence') return undefined;
    const changes = response.changes.map((change) => ({
      ...change,
      watched: change.watched.map((watch) =>
        change.name === name && watch.node !== undefined && watch.node === (only ?? watch.node)
          ? { node: watch.node, asked: 20, lastMs: 5000 }
          : watch,
      ),
    }));
    return { ...response, changes };
  });

/** Replaces the last response of the nodes while the run waited for the named change of the test token. */
const stillResponds = (change: string, outcome: Outcome, only?: string): Edit =>
  instead(
    both(http(only === undefined ? {} : { node: only }), ({ key }) => key.endsWith(` ${change}`)),
    outcome,
  );
const knownUser = answered(403, { error: 'User tokens cannot access global endpoints.' });

const listsNoProvider = (where: Where): Edit =>
  patched(both(where, http({ path: '/api/u/probe/providers' })), () => ({ body: '{"providers":{}}' }));
const CHANGES = ['node-health', 'identities', 'shared-database', 'revocation', 'config-convergence'];

const laggingNode = namedIn('node-keeps-user-config@aisbf-3', 'aisbf-3');

/** Diagnosis tests for faults of users and tokens. Each has a title, the expected finding, and the edits to a stored run that simulate the fault. */
export const ofUsers: readonly Scenario[] = [
  edited('the only global identity is a user', 'wrong-route-prefix: identity ops', {
    checks: ['identities', 'node-models', 'same-inventory', 'route-matrix'],
    edits: [instead(both(toCluster, http({ identity: 'ops' })), knownUser)],
  }),
  edited("a user's token is a global one", 'wrong-route-prefix: identity alice', {
    checks: ['identities', 'route-matrix'],
    edits: [
      instead(
        http({ identity: 'alice', path: /^\/api\/u\// }),
        answered(403, { error: 'Global tokens cannot access user-specific endpoints.' }),
      ),
    ],
  }),
  edited('authentication is disabled on every node', 'authentication-disabled: setting auth.enabled', {
    record: AUTHENTICATION_OFF_ON_THIRD,
    checks: ['identities', 'auth-matrix'],
    edits: [authenticationOffOn('aisbf-1', 'aisbf-2')],
  }),
  edited("a node accepts a user on another's path", 'node-accepts-forbidden-callers: node aisbf-3', {
    checks: ACCESS,
    edits: [acceptOnOtherUsersPath(http({ node }))],
  }),
  edited("every node accepts users on another's path", 'node-accepts-forbidden-callers: everything *', {
    checks: ACCESS,
    edits: [acceptOnOtherUsersPath(toNodes)],
    attribution: 'everything',
  }),
  edited('no node accepts the sessions of another', 'sessions-not-shared: everything *', {
    checks: ['node-health', 'dashboard-session'],
    edits: [separateSessionSecrets],
    attribution: 'everything',
  }),
  edited('every node keeps deleted tokens', 'node-keeps-revoked-tokens: everything *', {
    checks: CHANGES,
    edits: [neverShows('deleted'), stillResponds('deleted', knownUser)],
    attribution: 'everything',
  }),
  edited('a node shows a new token late', 'node-shows-changes-late: node aisbf-3', {
    checks: CHANGES,
    edits: [neverShows('added', node), stillResponds('added', unknownToken, node)],
  }),
  edited('a node follows the database from far behind', 'node-shows-changes-late: node aisbf-3', {
    record: 'node-keeps-user-config@aisbf-3',
    checks: CHANGES,
    edits: [neverShows('added', laggingNode), stillResponds('added', unknownToken, laggingNode)],
  }),
  edited("a node lists a user's old configuration", 'node-stale-user-config: node aisbf-3', {
    checks: [...ACCESS, 'same-user-config'],
    edits: [listsNoProvider(http({ node }))],
  }),
  edited("every node lists a user's old configuration", 'node-stale-user-config: everything *', {
    checks: [...ACCESS, 'same-user-config'],
    edits: [listsNoProvider(toNodes)],
    attribution: 'everything',
  }),
  edited("no node has a user's own provider", 'route-missing: route alice-own', {
    checks: ['node-health', 'identities', 'route-matrix'],
    edits: [instead(withModel(/alice-home/), answered(400, { detail: "User provider 'alice-home' not found. Available: []" }))],
  }),
];
