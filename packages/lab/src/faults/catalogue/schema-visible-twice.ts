import {
  allNodes,
  defineFault,
  expectedFinding,
  type Lab,
  needs,
  proveUsesSqlite,
  sqlStringLiteral,
  stopAndDeleteSqlite,
  suspect,
  symptoms,
} from '../toolkit.js';

function stagingGrant({ spec }: Lab): { readonly tables: string; readonly account: string } {
  const { production, staging } = spec.environments;
  return { tables: `${staging.schema}.*`, account: `${sqlStringLiteral(production.account)}@'%'` };
}

/** The nodes' account can see a second AISBF schema, which makes starting nodes fall back to SQLite. */
export const schemaVisibleTwice = defineFault({
  id: 'schema-visible-twice',
  title: "the nodes' account may see a second AISBF schema",
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.mysql],
  nodesToRestart: allNodes,
  async injectBeforeNodesStart({ lab }) {
    const { tables, account } = stagingGrant(lab);
    await lab.mysql.script(`GRANT SELECT ON ${tables} TO ${account}`);
  },
  async revert({ lab }) {
    const { tables, account } = stagingGrant(lab);
    await lab.mysql.script(`REVOKE SELECT ON ${tables} FROM ${account}`);
    await stopAndDeleteSqlite(lab.nodes);
  },
  async proveActive({ lab }) {
    const { account } = lab.spec.environments.production;
    const granted = await lab.mysql.root('SELECT db FROM mysql.db WHERE user = ?', [account]);
    const observations: string[] = [`its account is granted ${granted.length} schemas`];
    // The 2 schemas are production's and staging's.
    let isActive = granted.length === 2;
    for (const node of lab.nodes) {
      const proof = await proveUsesSqlite(lab, node);
      observations.push(proof.observed);
      isActive &&= proof.isActive;
    }
    return { isActive, observed: observations.join('; ') };
  },
  expectedDiagnosis: () =>
    expectedFinding({
      symptom: symptoms.changeNotVisible,
      faultyLayer: 'database',
      fixCategory: 'infrastructure',
      suspects: [suspect.setting('database.mysql_user')],
    }),
});
