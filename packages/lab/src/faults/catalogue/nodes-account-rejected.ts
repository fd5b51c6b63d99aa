import { defineFault, expectedFinding, type Lab, needs, sqlStringLiteral, suspect, tryNodeLogin } from '../toolkit.js';

/** Changes the password of the nodes' account and kills its sessions, because open connections would keep working. */
async function changePassword({ mysql, spec }: Lab, password: string): Promise<void> {
  const { account } = spec.environments.production;
  await mysql.script(`ALTER USER ${sqlStringLiteral(account)}@'%' IDENTIFIED BY ${sqlStringLiteral(password)}`);
  const sessions = await mysql.root('SELECT id FROM information_schema.processlist WHERE user = ?', [account]);
  // KILL fails if the session has already ended.
  for (const { id } of sessions) await mysql.script(`KILL ${id}`).catch(() => undefined);
}

export const nodesAccountRejected = defineFault({
  id: 'nodes-account-rejected',
  title: "MySQL rejects the nodes' account since its password was changed",
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.mysql],
  injectAfterNodesStart: ({ lab }) => changePassword(lab, 'changed by somebody'),
  revert: ({ lab }) => changePassword(lab, lab.internals.secrets.nodes.production),
  async proveActive({ lab }) {
    const refusal = await tryNodeLogin(lab, 'production');
    const isRejected = refusal?.startsWith('Access denied') === true;
    return { isActive: isRejected, observed: `a login with the password of the nodes' files: ${refusal ?? 'accepted'}` };
  },
  expectedDiagnosis: () =>
    expectedFinding({ faultyLayer: 'database', fixCategory: 'infrastructure', suspects: [suspect.setting('database.mysql_user')] }),
});
