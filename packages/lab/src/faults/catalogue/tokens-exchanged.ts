import {
  defineFault,
  editIdentity,
  expectedFinding,
  findDeclaredIdentity,
  identityOf,
  type LabSpec,
  need,
  needs,
  suspect,
  symptoms,
} from '../toolkit.js';

/** Returns the next identity that belongs to another user, or the target itself if there is none. */
function partnerOf(labSpec: LabSpec, target: string): string {
  const users = labSpec.identities.filter(({ kind }) => kind === 'user');
  const index = users.findIndex(({ id }) => id === target);
  const following = [...users.slice(index + 1), ...users.slice(0, index)];
  return following.find(({ username }) => username !== users[index]?.username)?.id ?? target;
}

const secondUser = need((labSpec, target) => partnerOf(labSpec, target) !== target, {
  why: 'the lab has only one user',
  advice: 'add a second one to its identities',
});

export const tokensExchanged = defineFault({
  id: 'tokens-exchanged',
  title: 'the secrets of two users are exchanged',
  worksOnRealNodes: true,
  targetKind: 'user',
  requires: [needs.workingTargetToken, secondUser],
  editClusterFile(clusterFile, { lab, target }) {
    const [first, second] = [target, partnerOf(lab.spec, target)].map((id) =>
      findDeclaredIdentity(clusterFile, identityOf(lab.spec, id).name),
    );
    if (first === undefined || second === undefined) return clusterFile;
    const halfSwapped = editIdentity(clusterFile, first.id, (identity) => ({ ...identity, token: second.token }));
    return editIdentity(halfSwapped, second.id, (identity) => ({ ...identity, token: first.token }));
  },
  async proveActive({ lab, target }) {
    const { schema } = lab.spec.environments.production;
    const { username, token } = findDeclaredIdentity(lab.internals.cluster.current(), identityOf(lab.spec, target).name);
    // The cluster file holds `${NAME}` instead of the token, a reference to an environment variable.
    const variableName = token.replaceAll(/[${}]/g, '');
    const [row] = await lab.mysql.root(
      `SELECT u.username FROM ${schema}.user_api_tokens t JOIN ${schema}.users u ON u.id = t.user_id WHERE t.token = ?`,
      [lab.env[variableName] ?? ''],
    );
    const owner = String(row?.['username']);
    const isPartner = owner === identityOf(lab.spec, partnerOf(lab.spec, target)).username;
    return { isActive: isPartner && owner !== username, observed: `the cluster file gives ${username} a token of ${owner}` };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.tokenWorksHereNotThere,
      faultyLayer: 'auth',
      fixCategory: 'credentials',
      suspects: [suspect.identity(labSpec, target), suspect.identity(labSpec, partnerOf(labSpec, target))],
    }),
});
