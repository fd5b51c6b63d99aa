import type { Lab } from '../lab.js';
import { identityOf, type LabSpec } from '../spec/spec.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';

const declaredRole = (spec: LabSpec, identity: string): 'user' | 'admin' => identityOf(spec, identity).role ?? 'user';
const otherRole = (spec: LabSpec, identity: string): 'user' | 'admin' => (declaredRole(spec, identity) === 'admin' ? 'user' : 'admin');

const usersTable = (lab: Lab): string => `${lab.spec.environments.production.schema}.users`;
const usernameOf = (lab: Lab, identity: string): string => identityOf(lab.spec, identity).username ?? '';

function setRole(lab: Lab, identity: string, role: string): Promise<unknown> {
  return lab.mysql.root(`UPDATE ${usersTable(lab)} SET role = ? WHERE username = ?`, [role, usernameOf(lab, identity)]);
}

/**
 * Fault: an administrator was made a plain user, or the reverse, and the cluster file and applications still expect the old role. The lab
 * changes the role in MySQL, and the proof reads it back.
 */
export const userRoleDiffers = defineFault({
  id: 'user-role-differs',
  title: 'a user has another role in the database than the apps rely on',
  released: true,
  at: 'user',
  // Under the `playbook` contract (AISBF as documented) users have no roles.
  targets: ({ contract, identities }) =>
    contract === 'playbook' ? [] : identities.filter(({ kind }) => kind === 'user').map(({ id }) => id),
  async started({ lab, place: target }) {
    await setRole(lab, target, otherRole(lab.spec, target));
  },
  async undo({ lab, place: target }) {
    await setRole(lab, target, declaredRole(lab.spec, target));
  },
  async prove({ lab, place: target }) {
    const [row] = await lab.mysql.root(`SELECT role FROM ${usersTable(lab)} WHERE username = ?`, [usernameOf(lab, target)]);
    const role = String(row?.['role']);
    return { inForce: role === otherRole(lab.spec, target), seen: `MySQL holds ${target} with the role ${role}` };
  },
  expect: (spec, target) => expectedFinding(symptoms.tokenWorksHereNotThere, 'auth', 'credentials', suspect.identity(spec, target)),
});
