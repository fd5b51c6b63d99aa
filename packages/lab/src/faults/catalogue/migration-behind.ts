import { defineFault, expectedFinding, type Lab, needs, suspect, symptoms } from '../toolkit.js';

interface RenamedColumn {
  readonly schema: string;
  readonly table: string;
  readonly newName: string;
  readonly oldName: string;
}

/** Fake nodes imitate either released AISBF or its playbook, and the two have different tables. */
function migratedColumn({ contract, spec }: Lab): RenamedColumn {
  const { schema } = spec.environments.production;
  const imitatesPlaybook = contract === 'playbook';
  return imitatesPlaybook
    ? { schema, table: 'providers', newName: 'enabled', oldName: 'active' }
    : { schema, table: 'provider_manual_disabled', newName: 'user_id', oldName: 'owner_id' };
}

export const migrationBehind = defineFault({
  id: 'migration-behind',
  title: 'the shared database lacks a column that this release reads',
  worksOnRealNodes: false,
  targetKind: 'none',
  requires: [needs.mysql],
  async injectBeforeNodesStart({ lab }) {
    const { schema, table, newName, oldName } = migratedColumn(lab);
    await lab.mysql.script(`ALTER TABLE ${schema}.${table} RENAME COLUMN ${newName} TO ${oldName}`);
  },
  async revert({ lab }) {
    const { schema, table, newName, oldName } = migratedColumn(lab);
    await lab.mysql.script(`ALTER TABLE ${schema}.${table} RENAME COLUMN ${oldName} TO ${newName}`);
  },
  async proveActive({ lab }) {
    const { schema, table, newName } = migratedColumn(lab);
    const rows = await lab.mysql.root(`SHOW COLUMNS FROM ${schema}.${table} LIKE '${newName}'`);
    return { isActive: rows.length === 0, observed: `${table} ${rows.length === 0 ? 'lacks' : 'has'} the column ${newName}` };
  },
  expectedDiagnosis: () =>
    expectedFinding({
      symptom: symptoms.changeNotVisible,
      faultyLayer: 'database',
      fixCategory: 'infrastructure',
      suspects: [suspect.store('mysql')],
    }),
});
