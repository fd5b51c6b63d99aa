import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { probeAsUser } from './observe/chat.js';
import { watchMysql } from './observe/mysql-log.js';

/**
 * Fault: a node caches token lookups forever, as a patch to relieve the database might. The lab restarts a fake node with a switch
 * (`quirk`) for this. The proof sends the same user token twice and shows that the second request causes no MySQL statement.
 */
export const nodeKeepsTokens = defineFault({
  id: 'node-keeps-tokens',
  title: 'a node does not look a token up again once it has found it',
  released: false,
  at: 'node',
  nodes: (_spec, target) => [target],
  setup: (setup) => ({ ...setup, quirks: [...setup.quirks, 'keeps-tokens'] }),
  async prove({ lab, place: target }) {
    const node = lab.node(target);
    const first = await probeAsUser(lab, node);
    const statements = await watchMysql(lab.mysql, () => probeAsUser(lab, node));
    const nodeStatements = statements.filter(({ host }) => host === node.spec.host);
    return {
      inForce: first.status === 403 && nodeStatements.length === 0,
      seen: `MySQL logs ${nodeStatements.length} statements from ${target} at the second request with a user's token`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.tokenWorksHereNotThere, 'auth', 'infrastructure', suspect.node(spec, target)),
});
