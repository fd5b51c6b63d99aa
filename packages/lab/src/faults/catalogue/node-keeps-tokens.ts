import { defineFault, expectedFinding, needs, onlyTargetNode, requestWithUserToken, suspect, symptoms, watchMysql } from '../toolkit.js';

/** A node caches token lookups forever, as a patch to relieve the database might. */
export const nodeKeepsTokens = defineFault({
  id: 'node-keeps-tokens',
  title: 'a node does not look a token up again once it has found it',
  worksOnRealNodes: false,
  targetKind: 'node',
  requires: [needs.apiUser],
  nodesToRestart: onlyTargetNode,
  editNodeConfig: (config) => ({ ...config, quirks: [...config.quirks, 'keeps-tokens'] }),
  async proveActive({ lab, target }) {
    const node = lab.node(target);
    const firstResponse = await requestWithUserToken(lab, node);
    const statements = await watchMysql(lab.mysql, () => requestWithUserToken(lab, node));
    const nodeStatements = statements.filter(({ host }) => host === node.spec.host);
    // The request uses a path that is closed to users, so a valid user token gets 403.
    return {
      isActive: firstResponse.status === 403 && nodeStatements.length === 0,
      observed: `MySQL logs ${nodeStatements.length} statements from ${target} at the second request with a user's token`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.tokenWorksHereNotThere,
      faultyLayer: 'auth',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
