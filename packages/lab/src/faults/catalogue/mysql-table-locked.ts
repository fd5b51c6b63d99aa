import { setTimeout } from 'node:timers/promises';
import { createHeldSessions, defineFault, expectedFinding, type HeldSessions, type Lab, needs, suspect } from '../toolkit.js';

const MAX_POLLS = 100;
const POLL_INTERVAL_MS = 50;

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
    for (let poll = 0; poll < MAX_POLLS; poll++) {
      const isBlocked = (await countBlockedMigrations(lab, target)) > 0;
      if (isBlocked) return;
      await setTimeout(POLL_INTERVAL_MS);
    }
  },
  revert: async (_context, sessions) => sessions?.end(),
  async proveActive({ lab, target }) {
    const migrations = await countBlockedMigrations(lab, target);
    return { isActive: migrations > 0, observed: `${migrations} migrations of ${target} wait for a lock` };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'database', fixCategory: 'infrastructure', suspects: [suspect.store('mysql')] }),
});
