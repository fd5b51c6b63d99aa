import {
  createHeldSessions,
  defineFault,
  expectedFinding,
  type HeldSessions,
  type Lab,
  needs,
  sqlStringLiteral,
  suspect,
  tryNodeLogin,
} from '../toolkit.js';

/** 0 removes the limit. */
async function limitAccount({ mysql, spec }: Lab, connections: number): Promise<void> {
  const { account } = spec.environments.production;
  await mysql.script(`ALTER USER ${sqlStringLiteral(account)}@'%' WITH MAX_USER_CONNECTIONS ${connections}`);
}

export const nodesAccountConnectionLimit = defineFault<HeldSessions>({
  id: 'nodes-account-connection-limit',
  title: "the nodes' account has reached its own connection limit",
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.mysql],
  randomParameters: { connections: { min: 2, max: 20, integer: true } },
  injectBeforeNodesStart: async ({ lab }) => createHeldSessions(lab),
  async injectAfterNodesStart({ lab, parameter }, sessions) {
    const connections = Math.round(parameter('connections'));
    // The limit comes first, because MySQL counts only connections that are opened after it is set.
    await limitAccount(lab, connections);
    for (let opened = 0; opened < connections; opened++) await sessions?.open('production');
  },
  async revert({ lab }, sessions) {
    await limitAccount(lab, 0);
    await sessions?.end();
  },
  async proveActive({ lab }) {
    const refusal = await tryNodeLogin(lab, 'production');
    return {
      isActive: refusal?.includes('max_user_connections') === true,
      observed: `one more login of the nodes: ${refusal ?? 'accepted'}`,
    };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'database', fixCategory: 'infrastructure', suspects: [suspect.store('mysql')] }),
});
