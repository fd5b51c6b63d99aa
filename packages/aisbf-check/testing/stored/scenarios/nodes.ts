import { answered } from '../../checks/outcomes.js';
import { http, httpOf, instead, patched, taking, type Where } from '../edits.js';
import { both, counted, lost, servedFromCache, serverError, toCluster, toNodes, withModel } from './parts.js';
import { edited, type Scenario } from './scenario.js';

const node = 'aisbf-3';
const isFresh: Where = (request) => request.kind === 'http' && request.fresh === true;
const chats = both(toCluster, http({ chat: true }));
const listings = http({ path: /\/models$|^\/api\/(rotations|autoselect)$/ });
const tooMany = answered(429, { error: 'Too many requests', retry_after: 60 });
const everyOther = (where: Where): Where => counted(where, (nth) => nth % 2 === 1);
const ROUTES = ['node-health', 'node-models', 'route-matrix', 'latency'];

const oneNode: readonly Scenario[] = [
  edited('a node responds with a page', 'node-unhealthy: node aisbf-3', {
    edits: [servedFromCache(), instead(http({ node }), answered(200, '<h1>It works</h1>'))],
  }),
  edited('a node resets some new connections, and none of the pool', 'node-drops-connections: node aisbf-3', {
    checks: ROUTES,
    edits: [
      instead(
        counted(both(http({ node, path: '/' }), isFresh), (nth) => nth === 1 || nth === 4),
        lost('reset'),
      ),
    ],
  }),
  edited('responses of a node never end', 'responses-without-end: node aisbf-3', {
    checks: ROUTES,
    edits: [instead(http({ node, method: 'GET' }), lost('too-large'))],
  }),
  edited("one of a node's workers has other files", 'node-workers-differ: node aisbf-3', {
    checks: ['node-health', 'same-inventory'],
    edits: [patched(everyOther(http({ node, path: '/' })), ({ body }) => ({ body: body.replace('"chat-quick",', '') }))],
  }),
  edited("one of a node's workers fails", 'node-workers-differ: node aisbf-3', {
    checks: ['node-health', 'node-models', 'auth-matrix'],
    edits: [instead(everyOther(http({ node, method: 'GET' })), serverError)],
  }),
  edited('a node belongs to an environment that cannot be probed', 'node-of-another-environment: node aisbf-2', {
    record: 'node-of-staging@aisbf-2',
    checks: ['node-health', 'identities', 'auth-matrix', 'shared-database', 'route-matrix'],
    cluster: ({ neighbours }) => ({ neighbours: neighbours.map(({ name }) => ({ name })) }),
  }),
  edited('a node is so slow that idle connections are closed meanwhile', 'node-slow: node aisbf-3', {
    checks: ROUTES,
    edits: [taking(http({ node, chat: true }), 9000), instead(http({ node, path: '/v1/models' }), lost('closed'))],
  }),
  edited('a node limits chats', 'node-rate-limits: node aisbf-3', {
    checks: ROUTES,
    edits: [instead(http({ node, chat: true }), tooMany)],
  }),
  edited('a node limits one client, in chats and listings', 'node-rate-limits: node aisbf-3', {
    checks: [...ROUTES, 'same-inventory'],
    edits: [instead(http({ node, identity: 'ops' }), tooMany)],
  }),
  edited('one of two clocks is wrong', 'clock-skew: node aisbf-1, node aisbf-2', {
    checks: ['node-health', 'clock-skew'],
    cluster: ({ nodes }) => ({ nodes: nodes.slice(0, 2) }),
    undeclared: ['mysql', 'redis'],
    edits: [
      patched(http({ node: 'aisbf-2' }), ({ headers }) => ({
        headers: { ...headers, date: new Date(Date.parse(headers['date'] ?? '') + 60_000).toUTCString() },
      })),
    ],
    attribution: 'ambiguous',
  }),
  edited('two nodes look like one process, and nothing may be written to prove it', 'nodes-are-one-process: node aisbf-2, node aisbf-3', {
    checks: ['node-health', 'separate-processes'],
    cluster: () => ({ allow: [] }),
    edits: oneProcess(),
  }),
  edited('two nodes count failed logins together', 'nodes-are-one-process: node aisbf-2, node aisbf-3', {
    checks: ['node-health', 'separate-processes', 'balancer-parity'],
    edits: [
      ...oneProcess(),
      patched(http({ balancer: node }), () => ({ servedBy: { raw: 'aisbf-2', node: 'aisbf-2' } })),
      instead(http({ path: '/dashboard/login' }), toLogin('?error=Invalid username or password')),
      // The seventh login under the shared name, and on aisbf-3 also the name that was locked through aisbf-2.
      instead(
        counted(http({ node: 'aisbf-2', method: 'POST', path: '/dashboard/login' }), (nth) => nth === 6),
        toLogin('?error=Too many failed attempts'),
      ),
      instead(
        counted(http({ node, method: 'POST', path: '/dashboard/login' }), (nth) => nth >= 6),
        toLogin('?error=Too many failed attempts'),
      ),
    ],
  }),
];

function toLogin(query: string, host = 'node.test:8000') {
  return answered(303, '', { headers: { location: encodeURI(`http://${host}/dashboard/login${query}`) } });
}

/** Makes aisbf-2 and aisbf-3 look like one process: they list HTTP methods in the same order, and redirect to the same address. */
function oneProcess() {
  const isFirst = http({ node: 'aisbf-1' });
  return [
    patched(http({ method: 'HEAD' }), ({ headers }, stored) => ({
      headers: { ...headers, allow: isFirst(stored.question, stored) ? 'GET, PUT, POST, PATCH, DELETE' : 'PUT, GET, POST, PATCH, DELETE' },
    })),
    instead(http({ method: 'GET', path: /^\/dashboard\// }), (stored) =>
      toLogin('', isFirst(stored.question, stored) ? 'other.test:8000' : undefined),
    ),
  ];
}

const everyNode: readonly Scenario[] = [
  edited('every node limits its clients', 'every-node-rate-limits: setting client_rate_limiting', {
    checks: [...ROUTES, 'dashboard-session', 'balancer-parity', 'streaming'],
    edits: [instead(toCluster, tooMany)],
  }),
  edited('every node limits listings', 'every-node-rate-limits: setting client_rate_limiting', {
    checks: ['node-models', 'same-inventory'],
    edits: [instead(both(toNodes, listings), tooMany)],
  }),
  edited('every node drops connections', 'every-node-drops-connections: everything *', {
    checks: ROUTES,
    edits: [
      instead(
        counted(both(toNodes, isFresh), (nth) => nth % 4 === 1),
        lost('reset'),
      ),
      instead(withModel(/"alpha\//), lost('reset')),
    ],
  }),
  edited('every chat is late', 'every-node-slow: everything *', { checks: ROUTES, edits: [taking(chats, 9000)], attribution: 'aliased' }),
  edited('every node fails at every chat by itself', 'every-chat-fails: everything *', {
    checks: [...ROUTES, 'shared-cache'],
    edits: [instead(chats, serverError)],
  }),
  edited('every chat hangs', 'every-chat-fails: everything *', {
    checks: [...ROUTES, 'shared-cache'],
    edits: [instead(chats, lost('headers-timeout'))],
    attribution: 'aliased',
  }),
  edited('every chat is late, or hangs', 'every-chat-fails: everything *', {
    checks: ROUTES,
    edits: [taking(chats, 9000), instead(withModel(/"alpha\/|-home/), lost('headers-timeout'))],
    attribution: 'aliased',
  }),
  edited('no node gets through to any provider', 'every-chat-fails: everything *', {
    checks: [...ROUTES, 'shared-cache', 'streaming'],
    edits: [instead(chats, answered(500, { detail: 'All connection attempts failed' }))],
    attribution: 'aliased',
  }),
  edited('every node refuses large requests', 'request-size-limited: everything *', {
    checks: ['node-health', 'request-size'],
    edits: [instead((request) => request.kind === 'http' && (request.bodyBytes ?? 0) > 500_000, answered(413, '<h1>Too large</h1>'))],
    attribution: 'everything',
  }),
  edited('every node returns the completion for another request', 'node-misdelivers-responses: everything *', {
    checks: ['node-health', 'isolation'],
    edits: [previousCompletion()],
    attribution: 'everything',
  }),
  edited('no node has the declared version', 'not-as-declared: everything *', {
    checks: ['node-health', 'same-inventory', 'same-version'],
    cluster: () => ({ release: '0.99.92' }),
    attribution: 'everything',
  }),
  edited('no node lists the declared providers', 'not-as-declared: everything *', {
    checks: ['node-health', 'consistency'],
    cluster: () => ({ consistency: [{ id: 'providers', request: 'GET /', project: 'providers', expect: 'equal', value: ['delta'] }] }),
    attribution: 'everything',
  }),
  edited('a release without /version and without a later column', 'release-too-old: setting release', {
    record: 'migration-behind',
    undeclared: ['release'],
    checks: ['node-health', 'same-version', 'migration-level'],
    edits: [
      instead(
        both(http({ path: '/version' }), (_, stored) => httpOf(stored)?.status === 200),
        answered(404, { detail: 'Not found' }),
      ),
    ],
  }),
];

/** Gives each of the concurrent chats the response to the previous one. */
function previousCompletion() {
  const bodies: string[] = [];
  return patched(
    (request) => request.kind === 'http' && request.chat?.atOnce === true,
    ({ body }) => ({ body: bodies.at(bodies.push(body) - 2) ?? body }),
  );
}

/** Diagnosis tests for faults of nodes. Each has a title, the expected finding, and the edits to a stored run that simulate the fault. */
export const ofNodes: readonly Scenario[] = [...oneNode, ...everyNode];
