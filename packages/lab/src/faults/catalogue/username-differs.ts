import {
  defineFault,
  editIdentity,
  expectedFinding,
  findDeclaredIdentity,
  identityOf,
  need,
  needs,
  suspect,
  symptoms,
} from '../toolkit.js';

const otherCase = (letter: string): string => (letter === letter.toUpperCase() ? letter.toLowerCase() : letter.toUpperCase());

const otherSpelling = (username: string): string => username.replace(/[a-z]/i, otherCase);

const nameWithLetter = need((labSpec, target) => /[a-z]/i.test(identityOf(labSpec, target).username ?? ''), {
  why: 'the username has no letter from a to z, so it has no other spelling',
  advice: 'choose another user',
});

/** An application spells a username with different capitalization, and nodes compare names case-sensitively. */
export const usernameDiffers = defineFault({
  id: 'username-differs',
  title: 'the path names another spelling of the user',
  worksOnRealNodes: true,
  targetKind: 'user',
  requires: [needs.workingTargetToken, nameWithLetter],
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
