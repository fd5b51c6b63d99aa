import { randomBytes } from 'node:crypto';
import { quoted, schemaSeed } from '../files/seed-sql.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { mysqlAccountsUsedBy } from './observe/database.js';

interface OtherSchema {
  readonly schema: string;
  readonly account: string;
  readonly password: string;
}

/**
 * Fault: one node uses another schema on the same MySQL server. The lab creates the schema with an account that sees only it, because a
 * node that sees 2 AISBF schemas falls back to SQLite. The proof finds only that account for the node in MySQL's query log.
 */
export const nodeOnOtherDatabase = defineFault<OtherSchema>({
  id: 'node-on-other-database',
  title: 'a node uses another database of the same server',
  released: true,
  at: 'node',
  nodes: (_spec, target) => [target],
  async starting({ lab, place: target }) {
    const schema = `aisbf_other_${target.replaceAll(/[^a-z0-9]/g, '_')}`;
    const other = { schema, account: schema, password: randomBytes(16).toString('hex') };
    await lab.mysql.script(schemaSeed(lab.internals.tables, schema, other.account, other.password));
    return other;
  },
  setup(setup, _site, other) {
    if (other === undefined) return setup;
    const database = { ...setup.aisbf.database, mysql_user: other.account, mysql_password: other.password, mysql_database: other.schema };
    return { ...setup, aisbf: { ...setup.aisbf, database } };
  },
  async undo({ lab, place: target }, other) {
    if (other === undefined) return;
    await lab.node(target).stop();
    await lab.mysql.script(`DROP DATABASE ${other.schema}; DROP USER ${quoted(other.account)}@'%'`);
  },
  async prove({ lab, place: target }, other) {
    const accounts = await mysqlAccountsUsedBy(lab, lab.node(target));
    return {
      inForce: other !== undefined && accounts.length === 1 && accounts[0] === other.account,
      seen: `${target} connects to MySQL with ${accounts.length === 0 ? 'no account' : accounts.join(', ')}`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.changeNotVisible, 'database', 'infrastructure', suspect.node(spec, target)),
});
