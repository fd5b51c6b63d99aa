import { defineFault, editIdentity, expectedFinding, findDeclaredIdentity, identityOf, suspect, symptoms } from './toolkit.js';

function otherSpelling(username: string): string {
  const first = username.charAt(0);
  return `${first === first.toUpperCase() ? first.toLowerCase() : first.toUpperCase()}${username.slice(1)}`;
}

/** An application spells a username with different capitalization, and nodes compare names case-sensitively. */
export const usernameDiffers = defineFault({
  id: 'username-differs',
  title: 'the path names another spelling of the user',
  worksOnRealNodes: true,
  targetKind: 'user',
  editClusterFile: (clusterFile, { lab, target }) =>
    editIdentity(clusterFile, identityOf(lab.spec, target).name, (identity) => ({
      ...identity,
      username: otherSpelling(identity.username ?? ''),
    })),
  async proveActive({ lab, target }) {
    const { schema } = lab.spec.environments.production;
    const { username } = findDeclaredIdentity(lab.internals.cluster.current(), identityOf(lab.spec, target).name);
    const rows = await lab.mysql.root(`SELECT username FROM ${schema}.users WHERE LOWER(username) = LOWER(?)`, [username ?? '']);
    const storedName = String(rows[0]?.['username']);
    return {
      isActive: rows.length === 1 && storedName !== username,
      observed: `MySQL holds ${storedName}, the cluster file says ${username}`,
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
