import { quoted } from '../files/seed-sql.js';
import type { Lab } from '../lab.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { tryNodeLogin } from './mysql-sessions.js';

/** Changes the password of the nodes' account and kills its sessions, because open connections would keep working. */
async function changePassword({ mysql, spec }: Lab, password: string): Promise<void> {
  const { account } = spec.environments.production;
  await mysql.script(`ALTER USER ${quoted(account)}@'%' IDENTIFIED BY ${quoted(password)}`);
  for (const { id } of await mysql.root('SELECT id FROM information_schema.processlist WHERE user = ?', [account]))
    await mysql.script(`KILL ${id}`).catch(() => undefined);
}

/**
 * Fault: the password of the nodes' account was changed in MySQL but not in their configuration. The proof shows that a login with the
 * configured password gets "Access denied".
 */
export const nodesAccountRejected = defineFault({
  id: 'nodes-account-rejected',
  title: "MySQL rejects the nodes' account since its password was changed",
  released: true,
  at: 'none',
  started: ({ lab }) => changePassword(lab, 'changed by somebody'),
  undo: ({ lab }) => changePassword(lab, lab.internals.secrets.nodes.production),
  async prove({ lab }) {
    const refusal = await tryNodeLogin(lab, 'production');
    const isRejected = refusal?.startsWith('Access denied') === true;
    return { inForce: isRejected, seen: `a login with the password of the nodes' files: ${refusal ?? 'accepted'}` };
  },
  expect: () => expectedFinding(null, 'database', 'infrastructure', suspect.setting('database.mysql_user')),
});
