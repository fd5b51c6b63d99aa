import {
  createHeldSessions,
  defineFault,
  expectedFinding,
  type HeldSessions,
  type Lab,
  LabNotStarted,
  needs,
  suspect,
  waitUntil,
} from '../toolkit.js';

const BLOCK_TIMEOUT_MS = 15_000;

/** A node reads both to look up a token. */
const TABLES = ['user_api_tokens', 'users'];

const countBlockedMigrations = async ({ mysql }: Lab, table: string): Promise<number> => {
  const sql = "SELECT id FROM information_schema.processlist WHERE state LIKE 'Waiting for table metadata lock' AND info LIKE ?";
  return (await mysql.root(sql, [`ALTER TABLE ${table} %`])).length;
};

/** A migration waits for a transaction that was left open, and all readers of the table queue behind the migration. */
export const mysqlTableLocked = defineFault<HeldSessions>({
  id: 'mysql-table-locked',
  title: 'a blocked migration blocks every reader of a table',
  worksOnRealNodes: true,
  slowToDiagnose: true,
  targetKind: 'table',
  requires: [needs.mysql],
  possibleTargets: () => TABLES,
  async injectBeforeNodesStart({ lab }) {
    return createHeldSessions(lab);
  },
  async injectAfterNodesStart({ lab, target }, sessions) {
    const openTransaction = await sessions?.open('production');
    await openTransaction?.query('START TRANSACTION');
    await openTransaction?.query(`SELECT COUNT(*) FROM ${target}`);
    const migration = await sessions?.open('production');
    // The statement never gets the lock. It ends when its session is killed.
    migration?.query(`ALTER TABLE ${target} COMMENT = 'migrated'`).catch(() => undefined);
    await waitUntil(async () => (await countBlockedMigrations(lab, target)) > 0, {
      timeoutMs: BLOCK_TIMEOUT_MS,
      timeoutError: () => new LabNotStarted(`Failed to lock ${target}: no migration waits for it. Please revert any other fault of MySQL.`),
    });
  },
  revert: async (_context, sessions) => sessions?.end(),
  async proveActive({ lab, target }) {
    const migrations = await countBlockedMigrations(lab, target);
    return { isActive: migrations > 0, observed: `${migrations} migrations of ${target} wait for a lock` };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'database', fixCategory: 'infrastructure', suspects: [suspect.store('mysql')] }),
});
