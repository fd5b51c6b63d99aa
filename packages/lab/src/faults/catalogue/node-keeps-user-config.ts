import {
  defineFault,
  expectedFinding,
  type Lab,
  logInToDashboard,
  needs,
  onlyTargetNode,
  type SpecIdentity,
  send,
  suspect,
  symptoms,
  watchMysql,
} from '../toolkit.js';

function findTestUser(lab: Lab): SpecIdentity {
  const user = lab.spec.identities.find((identity) => identity.harness === true);
  if (user === undefined) throw new Error('Failed to find the dedicated test user: the lab has none. Please start it with one.');
  return user;
}

export const nodeKeepsUserConfig = defineFault({
  id: 'node-keeps-user-config',
  title: "a node never reloads a user's configuration",
  worksOnRealNodes: false,
  targetKind: 'node',
  requires: [needs.releasedBehaviour, needs.testUser],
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
