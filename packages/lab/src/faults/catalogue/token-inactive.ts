import { defineFault, expectedFinding, type Lab, needs, suspect, symptoms } from '../toolkit.js';

function setActive(lab: Lab, userId: string, { isActive }: { readonly isActive: boolean }): Promise<unknown> {
  const { schema } = lab.spec.environments.production;
  return lab.mysql.root(`UPDATE ${schema}.user_api_tokens SET is_active = ? WHERE token = ?`, [isActive ? 1 : 0, lab.token(userId)]);
}

export const tokenInactive = defineFault({
  id: 'token-inactive',
  title: "a user's token was revoked and is still in use",
  worksOnRealNodes: true,
  targetKind: 'user',
  requires: [needs.workingTargetToken],
  async injectAfterNodesStart({ lab, target }) {
    await setActive(lab, target, { isActive: false });
  },
  async revert({ lab, target }) {
    await setActive(lab, target, { isActive: true });
  },
  async proveActive({ lab, target }) {
    const { schema } = lab.spec.environments.production;
    const token = lab.token(target);
    const [row] = await lab.mysql.root(`SELECT is_active FROM ${schema}.user_api_tokens WHERE token = ?`, [token]);
    const storedFlag = Number(row?.['is_active']);
    const isTokenRevoked = storedFlag === 0;
    return { isActive: isTokenRevoked, observed: `MySQL holds the token of ${target} with is_active ${storedFlag}` };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.tokenWorksHereNotThere,
      faultyLayer: 'auth',
      fixCategory: 'credentials',
      suspects: [suspect.identity(labSpec, target)],
    }),
});
