import { quoted } from '../files/seed-sql.js';
import type { Lab } from '../lab.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { proveUsesSqlite } from './observe/on-sqlite.js';
import { stopAndDeleteSqlite } from './sqlite-fallback.js';

/** Returns the operands of a GRANT that lets production's account see staging's schema. */
function stagingGrant({ spec }: Lab): { readonly on: string; readonly account: string } {
  const { production, staging } = spec.environments;
  return { on: `${staging.schema}.*`, account: `${quoted(production.account)}@'%'` };
}

/**
 * Fault: the nodes' account can see a second AISBF schema, which makes starting nodes fall back to SQLite. The lab grants access to
 * staging's schema and restarts the nodes. The proof counts the grants and checks that every node uses SQLite.
 */
export const schemaVisibleTwice = defineFault({
  id: 'schema-visible-twice',
  title: "the nodes' account may see a second AISBF schema",
  released: true,
  at: 'none',
  nodes: (spec) => spec.nodes.map(({ id }) => id),
  async starting({ lab }) {
    const { on, account } = stagingGrant(lab);
    await lab.mysql.script(`GRANT SELECT ON ${on} TO ${account}`);
    return undefined;
  },
  async undo({ lab }) {
    const { on, account } = stagingGrant(lab);
    await lab.mysql.script(`REVOKE SELECT ON ${on} FROM ${account}`);
    await stopAndDeleteSqlite(lab.nodes);
  },
  async prove({ lab }) {
    const { account } = lab.spec.environments.production;
    const granted = await lab.mysql.root('SELECT db FROM mysql.db WHERE user = ?', [account]);
    const seen: string[] = [`its account is granted ${granted.length} schemas`];
    let inForce = granted.length === 2;
    for (const node of lab.nodes) {
      const proof = await proveUsesSqlite(lab, node);
      seen.push(proof.seen);
      inForce &&= proof.inForce;
    }
    return { inForce, seen: seen.join('; ') };
  },
  expect: () => expectedFinding(symptoms.changeNotVisible, 'database', 'infrastructure', suspect.setting('database.mysql_user')),
});
