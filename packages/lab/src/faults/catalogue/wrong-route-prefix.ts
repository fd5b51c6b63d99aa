import {
  type ClusterIdentity,
  defineFault,
  editIdentity,
  expectedFinding,
  findDeclaredIdentity,
  identityOf,
  needs,
  readNodeFile,
  suspect,
  symptoms,
} from '../toolkit.js';

function withOppositeKind({ id, kind, harness, token }: ClusterIdentity): ClusterIdentity {
  const keptFields = harness === undefined ? { token } : { harness, token };
  // The scope `both` makes a user's token valid for the API and for MCP.
  if (kind === 'global') return { id, kind: 'user', username: id, scope: 'both', role: 'user', ...keptFields };
  return { id, kind: 'global', ...keptFields };
}

/** A global token is mistaken for a user's, or the reverse, so its requests use the wrong path prefix. */
export const wrongRoutePrefix = defineFault({
  id: 'wrong-route-prefix',
  title: 'a global token is sent to user paths, or the reverse',
  worksOnRealNodes: true,
  targetKind: 'identity',
  requires: [needs.workingTargetToken],
  editClusterFile: (clusterFile, { lab, target }) => editIdentity(clusterFile, identityOf(lab.spec, target).name, withOppositeKind),
  async proveActive({ lab, target }) {
    const { schema } = lab.spec.environments.production;
    const token = lab.token(target);
    const { kind } = findDeclaredIdentity(lab.internals.cluster.current(), identityOf(lab.spec, target).name);
    const rows = await lab.mysql.root(`SELECT id FROM ${schema}.user_api_tokens WHERE token = ?`, [token]);
    const files = await Promise.all(lab.nodes.map((node) => readNodeFile(node, 'aisbf.json')));
    const isGlobalToken = files.some((file) => file.includes(token));
    const isStoredAsUserToken = rows.length === 1 && !isGlobalToken;
    const isStoredAsGlobalToken = rows.length === 0 && isGlobalToken;
    return {
      isActive: kind === 'global' ? isStoredAsUserToken : isStoredAsGlobalToken,
      observed: `the cluster file says ${kind}; MySQL holds ${rows.length} such tokens, aisbf.json ${isGlobalToken ? 'lists' : 'does not list'} it`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.tokenWorksHereNotThere,
      faultyLayer: 'auth',
      fixCategory: 'credentials',
      suspects: [suspect.identity(labSpec, target)],
    }),
});
