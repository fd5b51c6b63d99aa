import type { ClusterIdentity } from '../files/cluster-document.js';
import { identityOf } from '../spec/spec.js';
import { defineFault } from './define-fault.js';
import { editIdentity, findDeclaredIdentity } from './edit-identity.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { readNodeFile } from './observe/files.js';

/** Declares a global identity as a user, or the reverse. */
function withOppositeKind({ id, kind, harness, token }: ClusterIdentity): ClusterIdentity {
  const rest = harness === undefined ? { token } : { harness, token };
  return kind === 'global' ? { id, kind: 'user', username: id, scope: 'both', role: 'user', ...rest } : { id, kind: 'global', ...rest };
}

/**
 * Fault: a global token is mistaken for a user's, or the reverse, so its requests use the wrong path prefix. The lab changes the
 * identity's kind in the cluster file. The proof checks where the token is really stored: in MySQL (a user's) or in aisbf.json (global).
 */
export const wrongRoutePrefix = defineFault({
  id: 'wrong-route-prefix',
  title: 'a global token is sent to user paths, or the reverse',
  released: true,
  at: 'identity',
  cluster: (document, { lab, place: target }) => editIdentity(document, identityOf(lab.spec, target).name, withOppositeKind),
  async prove({ lab, place: target }) {
    const { schema } = lab.spec.environments.production;
    const token = lab.token(target);
    const { kind } = findDeclaredIdentity(lab.internals.cluster.current(), identityOf(lab.spec, target).name);
    const rows = await lab.mysql.root(`SELECT id FROM ${schema}.user_api_tokens WHERE token = ?`, [token]);
    const files = await Promise.all(lab.nodes.map((node) => readNodeFile(node, 'aisbf.json')));
    const isGlobalToken = files.some((file) => file.includes(token));
    return {
      inForce: kind === 'global' ? rows.length === 1 && !isGlobalToken : rows.length === 0 && isGlobalToken,
      seen: `the cluster file says ${kind}; MySQL holds ${rows.length} such tokens, aisbf.json ${isGlobalToken ? 'lists' : 'does not list'} it`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.tokenWorksHereNotThere, 'auth', 'credentials', suspect.identity(spec, target)),
});
