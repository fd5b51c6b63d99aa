import type { Lab } from '../lab.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';

/** Returns a column that the checker reads under the lab's contract, with its current name and its name before the migration. */
function migratedColumn({ contract, spec }: Lab): {
  readonly schema: string;
  readonly table: string;
  readonly now: string;
  readonly before: string;
} {
  const { schema } = spec.environments.production;
  return contract === 'playbook'
    ? { schema, table: 'providers', now: 'enabled', before: 'active' }
    : { schema, table: 'provider_manual_disabled', now: 'user_id', before: 'owner_id' };
}

/**
 * Fault: a migration that renames a column has not run on the shared database. The lab gives the column its old name. The proof shows that
 * the current name is missing from the table.
 */
export const migrationBehind = defineFault({
  id: 'migration-behind',
  title: 'the shared database lacks a column that this release reads',
  released: false,
  at: 'none',
  async starting({ lab }) {
    const { schema, table, now, before } = migratedColumn(lab);
    await lab.mysql.script(`ALTER TABLE ${schema}.${table} RENAME COLUMN ${now} TO ${before}`);
    return undefined;
  },
  async undo({ lab }) {
    const { schema, table, now, before } = migratedColumn(lab);
    await lab.mysql.script(`ALTER TABLE ${schema}.${table} RENAME COLUMN ${before} TO ${now}`);
  },
  async prove({ lab }) {
    const { schema, table, now } = migratedColumn(lab);
    const rows = await lab.mysql.root(`SHOW COLUMNS FROM ${schema}.${table} LIKE '${now}'`);
    return { inForce: rows.length === 0, seen: `${table} ${rows.length === 0 ? 'lacks' : 'has'} the column ${now}` };
  },
  expect: () => expectedFinding(symptoms.changeNotVisible, 'database', 'infrastructure', suspect.store('mysql')),
});
