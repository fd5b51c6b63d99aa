import { logInToDashboard } from '../dashboard.js';
import type { Lab } from '../lab.js';
import { send } from '../send.js';
import type { SpecIdentity } from '../spec/spec.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { watchMysql } from './observe/mysql-log.js';

function findTestUser(lab: Lab): SpecIdentity {
  const user = lab.spec.identities.find(({ harness }) => harness === true);
  if (user === undefined) throw new Error('Failed to find the dedicated test user: the lab has none. Please start it with one.');
  return user;
}

/**
 * Fault: a node keeps using a user's cached configuration even after a reload. The lab restarts a fake node with a switch (`quirk`) for
 * this. The proof reloads as the dedicated test user, lists the rotations, and shows that the node did not query MySQL for them.
 */
export const nodeKeepsUserConfig = defineFault({
  id: 'node-keeps-user-config',
  title: "a node never reloads a user's configuration",
  released: false,
  at: 'node',
  // The other contract, `playbook` (AISBF as documented), does not cover user configuration.
  targets: ({ nodes, identities, contract }) =>
    contract === 'aisbf-0.99' && identities.some(({ harness }) => harness === true) ? nodes.map(({ id }) => id) : [],
  nodes: (_spec, target) => [target],
  setup: (setup) => ({ ...setup, quirks: [...setup.quirks, 'keeps-user-config'] }),
  async prove({ lab, place: target }) {
    const node = lab.node(target);
    const user = findTestUser(lab);
    const listRotations = () => send(`${node.url}/api/u/${user.username}/rotations`, { token: lab.token(user.id) });
    const first = await listRotations();
    const cookie = await logInToDashboard(lab, node, user);
    const statements = await watchMysql(lab.mysql, async () => {
      await send(`${node.url}/dashboard/user/reload-config`, { json: {}, cookie });
      await listRotations();
    });
    const rotationQueries = statements.filter(({ host, sql }) => host === node.spec.host && /FROM\s+user_rotations/i.test(sql));
    return {
      inForce: first.status === 200 && rotationQueries.length === 0,
      seen: `after a reload MySQL logs ${rotationQueries.length} queries of ${target} for the rotations that it lists`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.changeNotVisible, 'node', 'infrastructure', suspect.node(spec, target)),
});
