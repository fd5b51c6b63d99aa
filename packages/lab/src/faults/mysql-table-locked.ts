import { setTimeout } from 'node:timers/promises';
import type { Lab } from '../lab.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { createHeldSessions, type HeldSessions } from './mysql-sessions.js';

/** A node reads both tables to look up a token. */
const TABLES = ['user_api_tokens', 'users'];

/** Counts the ALTER TABLE statements that wait for a lock on the table. */
const countBlockedMigrations = async ({ mysql }: Lab, table: string): Promise<number> => {
  const sql = "SELECT id FROM information_schema.processlist WHERE state LIKE 'Waiting for table metadata lock' AND info LIKE ?";
  return (await mysql.root(sql, [`ALTER TABLE ${table} %`])).length;
};

/**
 * Fault: a migration waits for a transaction that was left open, and all readers of the table queue behind the migration. The lab opens
 * both sessions. The proof finds the waiting migration in the process list.
 */
export const mysqlTableLocked = defineFault<HeldSessions>({
  id: 'mysql-table-locked',
  title: 'a blocked migration blocks every reader of a table',
  released: true,
  waits: true,
  at: 'table',
  targets: () => TABLES,
  async starting({ lab }) {
    return createHeldSessions(lab);
  },
  async started({ lab, place: table }, sessions) {
    const openTransaction = await sessions?.open('production');
    await openTransaction?.query('START TRANSACTION');
    await openTransaction?.query(`SELECT COUNT(*) FROM ${table}`);
    const migration = await sessions?.open('production');
    // The statement never gets the lock. It ends when its session is killed.
    migration?.query(`ALTER TABLE ${table} COMMENT = 'migrated'`).catch(() => undefined);
    for (let tries = 0; tries < 100 && (await countBlockedMigrations(lab, table)) === 0; tries++) await setTimeout(50);
  },
  undo: async (_, sessions) => sessions?.end(),
  async prove({ lab, place: table }) {
    const migrations = await countBlockedMigrations(lab, table);
    return { inForce: migrations > 0, seen: `${migrations} migrations of ${table} wait for a lock` };
  },
  expect: () => expectedFinding(null, 'database', 'infrastructure', suspect.store('mysql')),
});
