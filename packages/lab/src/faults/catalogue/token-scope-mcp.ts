import { defineFault, expectedFinding, identityOf, type Lab, needs, suspect, symptoms } from '../toolkit.js';

function setScope(lab: Lab, userId: string, scope: string): Promise<unknown> {
  const { schema } = lab.spec.environments.production;
  return lab.mysql.root(`UPDATE ${schema}.user_api_tokens SET scope = ? WHERE token = ?`, [scope, lab.token(userId)]);
}

export const tokenScopeMcp = defineFault({
  id: 'token-scope-mcp',
  title: "a user's token has the scope mcp and is used on the API",
  worksOnRealNodes: true,
  targetKind: 'user',
  requires: [needs.apiUserAsTarget],
  async injectAfterNodesStart({ lab, target }) {
    await setScope(lab, target, 'mcp');
  },
  async revert({ lab, target }) {
    await setScope(lab, target, identityOf(lab.spec, target).scope ?? 'both');
  },
  async proveActive({ lab, target }) {
    const { schema } = lab.spec.environments.production;
    const [row] = await lab.mysql.root(`SELECT scope FROM ${schema}.user_api_tokens WHERE token = ?`, [lab.token(target)]);
    const scope = String(row?.['scope']);
    return { isActive: scope === 'mcp', observed: `MySQL holds the token of ${target} with the scope ${scope}` };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.tokenWorksHereNotThere,
      faultyLayer: 'auth',
      fixCategory: 'credentials',
      suspects: [suspect.identity(labSpec, target)],
    }),
});
