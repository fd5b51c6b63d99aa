import { createHeldSessions, defineFault, expectedFinding, type Lab, needs, suspect, symptoms } from '../toolkit.js';

async function tryUpdate(lab: Lab): Promise<string | undefined> {
  const sessions = createHeldSessions(lab);
  try {
    const connection = await sessions.open('production');
    await connection.query('UPDATE user_api_tokens SET last_used = NULL WHERE id = 0');
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  } finally {
    await sessions.end();
  }
}

export const mysqlReadOnly = defineFault({
  id: 'mysql-read-only',
  title: 'the shared MySQL is read-only',
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.mysql],
  injectAfterNodesStart: ({ lab }) => lab.mysql.script('SET GLOBAL read_only = 1'),
  revert: ({ lab }) => lab.mysql.script('SET GLOBAL read_only = 0'),
  async proveActive({ lab }) {
    const refusal = await tryUpdate(lab);
    return { isActive: refusal?.includes('read-only') === true, observed: `an update by the nodes' account: ${refusal ?? 'accepted'}` };
  },
  expectedDiagnosis: () =>
    expectedFinding({
      symptom: symptoms.changeNotVisible,
      faultyLayer: 'database',
      fixCategory: 'infrastructure',
      suspects: [suspect.store('mysql')],
    }),
});
