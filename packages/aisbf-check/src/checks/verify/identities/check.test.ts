import { answered } from '../../../../testing/checks/outcomes.js';
import { http, instead, type Where } from '../../../../testing/stored/edits.js';
import { namedIn } from '../../../../testing/stored/random-names.js';
import { healthy } from '../../../../testing/stored/records.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { returning } from '../../../../testing/stored/store-responses.js';
import type { Cluster, Identity } from '../../../cluster-file/cluster.js';
import { identities } from './check.js';

/** Overrides properties of alice in the cluster file. */
const declaring = (change: (declared: Identity) => Identity): Partial<Cluster> => ({
  identities: healthy().started.cluster.identities.map((one) => (one.id === 'alice' ? change(one) : one)),
});
const rowOf =
  (identity: string): Where =>
  ({ key }) =>
    key.includes(`whose token ${identity} has`);
const isHealthWithoutToken: Where = (request) =>
  request.kind === 'http' && request.factors.node === 'aisbf-3' && request.path === '/health' && request.bearer.kind === 'none';

goesRed(identities, [
  {
    fault: "the address leads to a neighbour's node",
    record: 'node-of-staging@aisbf-2',
    test: 'aisbf-2/-/-/-/environment',
    code: 'of-neighbour',
    data: { environment: 'staging' },
    stillGreen: ['aisbf-1/-/-/-/environment'],
  },
  {
    fault: 'a page with 200 for every caller',
    test: 'aisbf-3/-/-/-/no-token',
    code: 'garbage',
    edits: [instead(http({ node: 'aisbf-3' }), answered(200, '<html>Welcome</html>'))],
  },
  {
    fault: 'a node uses SQLite',
    record: 'node-on-sqlite@aisbf-2',
    test: 'aisbf-2/alice/-/-/accepted',
    code: 'refused',
    data: { refusal: 'unknown-token', kind: 'user', status: 403 },
    stillGreen: ['aisbf-1/alice/-/-/accepted', 'aisbf-2/ops/-/-/accepted'],
  },
  {
    fault: 'scope mcp',
    record: 'token-scope-mcp@alice',
    test: 'aisbf-1/alice/-/-/accepted',
    code: 'refused',
    data: { refusal: 'scope-lacks-api' },
  },
  {
    fault: 'other spelling',
    record: 'username-differs@admin',
    test: 'aisbf-1/admin/-/-/accepted',
    code: 'refused',
    data: { refusal: 'another-users-path' },
  },
  {
    fault: 'the API accepts an MCP token',
    test: 'aisbf-1/alice/-/-/accepted',
    code: 'let-in',
    cluster: declaring((one) => ({ ...one, scope: 'mcp' })),
  },
  {
    fault: 'no username',
    test: 'aisbf-1/alice/-/-/accepted',
    status: 'not-evaluated',
    code: 'need-missing',
    cluster: declaring(({ id, kind, token }) => ({ id, kind, token })),
  },
  {
    fault: 'an administrator was made a plain user',
    test: '-/admin/-/-/row',
    code: 'row-differs',
    data: { property: 'role', declared: 'admin', found: 'user', owner: 'admin' },
    stillGreen: ['aisbf-1/admin/-/-/accepted', '-/alice/-/-/row', '-/ops/-/-/row'],
    edits: [instead(rowOf('admin'), returning([{ username: 'admin', scope: 'both', role: 'user', active: 1 }]))],
  },
  {
    fault: "the token is another user's",
    record: 'tokens-exchanged@bob',
    test: '-/bob/-/-/row',
    code: 'row-differs',
    data: {
      property: 'username',
      declared: namedIn('tokens-exchanged@bob', 'username-of-bob'),
      found: namedIn('tokens-exchanged@bob', 'username-of-probe'),
    },
  },
  {
    fault: 'the token has a narrower scope than declared',
    test: '-/alice/-/-/row',
    code: 'row-differs',
    data: { property: 'scope', declared: 'both', found: 'api' },
    edits: [instead(rowOf('alice'), returning([{ username: 'alice', scope: 'api', role: 'user', active: 1 }]))],
  },
  {
    fault: 'the token is not in the database, which the node cases report',
    test: '-/alice/-/-/row',
    status: 'not-applicable',
    code: 'inconclusive',
    data: { because: 'no-row' },
    edits: [instead(rowOf('alice'), returning([]))],
  },
  {
    fault: 'MySQL is down, which other checks report',
    record: 'mysql-down',
    test: '-/alice/-/-/row',
    status: 'not-applicable',
    code: 'inconclusive',
    data: { because: 'store' },
  },
  {
    fault: 'authentication is disabled',
    record: 'node-auth-off@aisbf-3',
    test: 'aisbf-3/-/-/-/no-token',
    code: 'let-in',
    data: { status: 200 },
    stillGreen: ['aisbf-1/-/-/-/no-token'],
  },
  { fault: 'authentication is disabled', record: 'node-auth-off@aisbf-3', test: 'aisbf-3/-/-/-/wrong-token', code: 'let-in' },
  {
    fault: 'a node has lost its database',
    record: 'mysql-down',
    test: 'aisbf-3/-/-/-/wrong-token',
    code: 'unexpected-status',
    data: { status: 500, expected: 403 },
  },
  {
    fault: 'refused as if it had a token',
    test: 'aisbf-3/-/-/-/no-token',
    code: 'unexpected-status',
    data: { status: 403, expected: 401, refusal: 'unknown-token' },
    edits: [instead(isHealthWithoutToken, answered(403, { error: 'Invalid authentication token' }))],
  },
  {
    fault: 'a rejection that is not from AISBF',
    test: 'aisbf-3/-/-/-/no-token',
    code: 'garbage',
    edits: [instead(isHealthWithoutToken, answered(401, '<html>Login</html>'))],
  },
]);
