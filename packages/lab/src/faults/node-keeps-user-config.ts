import {
  defineFault,
  expectedFinding,
  type Lab,
  logInToDashboard,
  onlyTargetNode,
  type SpecIdentity,
  send,
  suspect,
  symptoms,
  watchMysql,
} from './toolkit.js';

/** Returns the dedicated test user. */
function findTestUser(lab: Lab): SpecIdentity {
  const user = lab.spec.identities.find(({ harness: isTestUser }) => isTestUser === true);
  if (user === undefined) throw new Error('Failed to find the dedicated test user: the lab has none. Please start it with one.');
  return user;
}

/**
 * Fault: a node keeps using a user's cached configuration even after a reload. The lab restarts a fake node with this bug switched on in
 * its `quirks`. The proof reloads the test user's configuration and lists that user's rotations (weighted groups of providers). It shows
 * that the node did not query MySQL for the rotations.
 */
export const nodeKeepsUserConfig = defineFault({
  id: 'node-keeps-user-config',
  title: "a node never reloads a user's configuration",
  worksOnRealNodes: false,
  targetKind: 'node',
  possibleTargets({ nodes, identities, contract: imitatedApi }) {
    // Fake nodes imitate either release 0.99 or AISBF's playbook. The playbook does not cover user configuration.
    const hasUserConfig = imitatedApi === 'aisbf-0.99';
    const hasTestUser = identities.some(({ harness: isTestUser }) => isTestUser === true);
    return hasUserConfig && hasTestUser ? nodes.map(({ id }) => id) : [];
  },
  nodesToRestart: onlyTargetNode,
  editNodeConfig: (config) => ({ ...config, quirks: [...config.quirks, 'keeps-user-config'] }),
  async proveActive({ lab, target }) {
    const node = lab.node(target);
    const user = findTestUser(lab);
    const listRotations = () => send(`${node.url}/api/u/${user.username}/rotations`, { token: lab.token(user.id) });
    // The first listing makes the node cache the user's configuration.
    const firstListing = await listRotations();
    const cookie = await logInToDashboard(lab, node, user);
    const statements = await watchMysql(lab.mysql, async () => {
      await send(`${node.url}/dashboard/user/reload-config`, { json: {}, cookie });
      await listRotations();
    });
    const rotationQueries = statements.filter(({ host, sql }) => host === node.spec.host && /FROM\s+user_rotations/i.test(sql));
    return {
      isActive: firstListing.status === 200 && rotationQueries.length === 0,
      observed: `after a reload MySQL logs ${rotationQueries.length} queries of ${target} for the rotations that it lists`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.changeNotVisible,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
