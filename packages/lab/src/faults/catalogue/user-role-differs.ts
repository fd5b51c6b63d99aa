import { defineFault, expectedFinding, identityOf, type Lab, type LabSpec, needs, suspect, symptoms } from '../toolkit.js';

const declaredRole = (labSpec: LabSpec, identity: string): 'user' | 'admin' => identityOf(labSpec, identity).role ?? 'user';
const otherRole = (labSpec: LabSpec, identity: string): 'user' | 'admin' =>
  declaredRole(labSpec, identity) === 'admin' ? 'user' : 'admin';

const usersTable = (lab: Lab): string => `${lab.spec.environments.production.schema}.users`;
const usernameOf = (lab: Lab, identity: string): string => identityOf(lab.spec, identity).username ?? '';

function setRole(lab: Lab, identity: string, role: string): Promise<unknown> {
  return lab.mysql.root(`UPDATE ${usersTable(lab)} SET role = ? WHERE username = ?`, [role, usernameOf(lab, identity)]);
}

export const userRoleDiffers = defineFault({
  id: 'user-role-differs',
  title: 'a user has another role in the database than the apps rely on',
  worksOnRealNodes: true,
  targetKind: 'user',
  requires: [needs.releasedBehaviour, needs.workingTargetToken],
  async injectAfterNodesStart({ lab, target }) {
    await setRole(lab, target, otherRole(lab.spec, target));
  },
  async revert({ lab, target }) {
    await setRole(lab, target, declaredRole(lab.spec, target));
  },
  async proveActive({ lab, target }) {
    const [row] = await lab.mysql.root(`SELECT role FROM ${usersTable(lab)} WHERE username = ?`, [usernameOf(lab, target)]);
    const role = String(row?.['role']);
    return { isActive: role === otherRole(lab.spec, target), observed: `MySQL holds ${target} with the role ${role}` };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.tokenWorksHereNotThere,
      faultyLayer: 'auth',
      fixCategory: 'credentials',
      suspects: [suspect.identity(labSpec, target)],
    }),
});
