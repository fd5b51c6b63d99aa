import { identityOf } from '../spec/spec.js';
import { defineFault } from './define-fault.js';
import { editIdentity, findDeclaredIdentity } from './edit-identity.js';
import { expectedFinding, suspect, symptoms } from './expect.js';

/** Toggles the case of the first letter. */
function otherSpelling(username: string): string {
  const first = username.charAt(0);
  return `${first === first.toUpperCase() ? first.toLowerCase() : first.toUpperCase()}${username.slice(1)}`;
}

/**
 * Fault: an application spells a username in another case, and nodes compare names case-sensitively. The lab changes the name in the
 * cluster file. The proof compares it with the name in MySQL.
 */
export const usernameDiffers = defineFault({
  id: 'username-differs',
  title: 'the path names another spelling of the user',
  released: true,
  at: 'user',
  cluster: (document, { lab, place: target }) =>
    editIdentity(document, identityOf(lab.spec, target).name, (identity) => ({
      ...identity,
      username: otherSpelling(identity.username ?? ''),
    })),
  async prove({ lab, place: target }) {
    const { schema } = lab.spec.environments.production;
    const { username } = findDeclaredIdentity(lab.internals.cluster.current(), identityOf(lab.spec, target).name);
    const rows = await lab.mysql.root(`SELECT username FROM ${schema}.users WHERE LOWER(username) = LOWER(?)`, [username ?? '']);
    const storedName = String(rows[0]?.['username']);
    return { inForce: rows.length === 1 && storedName !== username, seen: `MySQL holds ${storedName}, the cluster file says ${username}` };
  },
  expect: (spec, target) => expectedFinding(symptoms.tokenWorksHereNotThere, 'auth', 'credentials', suspect.identity(spec, target)),
});
