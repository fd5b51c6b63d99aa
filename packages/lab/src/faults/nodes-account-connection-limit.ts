import { quoted } from '../files/seed-sql.js';
import type { Lab } from '../lab.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { createHeldSessions, type HeldSessions, tryNodeLogin } from './mysql-sessions.js';

/** Sets the connection limit of the nodes' account. 0 removes the limit. */
async function limitAccount({ mysql, spec }: Lab, connections: number): Promise<void> {
  const { account } = spec.environments.production;
  await mysql.script(`ALTER USER ${quoted(account)}@'%' WITH MAX_USER_CONNECTIONS ${connections}`);
}

/**
 * Fault: the nodes' MySQL account has a connection limit, and another client of that account uses it up. The lab sets the limit and holds
 * that many sessions. The proof shows that one more login is refused.
 */
export const nodesAccountConnectionLimit = defineFault<HeldSessions>({
  id: 'nodes-account-connection-limit',
  title: "the nodes' account has reached its own connection limit",
  released: true,
  at: 'none',
  ranges: { connections: [2, 20] },
  starting: async ({ lab }) => createHeldSessions(lab),
  async started({ lab, drawn }, sessions) {
    const connections = Math.round(drawn('connections'));
    // The limit comes first, because MySQL counts only connections that are opened after it is set.
    await limitAccount(lab, connections);
    for (let opened = 0; opened < connections; opened++) await sessions?.open('production');
  },
  async undo({ lab }, sessions) {
    await limitAccount(lab, 0);
    await sessions?.end();
  },
  async prove({ lab }) {
    const refusal = await tryNodeLogin(lab, 'production');
    return { inForce: refusal?.includes('max_user_connections') === true, seen: `one more login of the nodes: ${refusal ?? 'accepted'}` };
  },
  expect: () => expectedFinding(null, 'database', 'infrastructure', suspect.store('mysql')),
});
