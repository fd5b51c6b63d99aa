import { randomBytes } from 'node:crypto';
import {
  defineFault,
  expectedFinding,
  mysqlAccountsUsedBy,
  needs,
  onlyTargetNode,
  schemaSeed,
  sqlStringLiteral,
  suspect,
  symptoms,
} from '../toolkit.js';

interface OtherSchema {
  readonly schema: string;
  readonly account: string;
  readonly password: string;
}

/** The new account sees no other schema, because a node that sees 2 AISBF schemas falls back to SQLite. */
export const nodeOnOtherDatabase = defineFault<OtherSchema>({
  id: 'node-on-other-database',
  title: 'a node uses another database of the same server',
  worksOnRealNodes: true,
  targetKind: 'node',
  requires: [needs.tokenLookups],
  nodesToRestart: onlyTargetNode,
  async injectBeforeNodesStart({ lab, target }) {
    const schema = `aisbf_other_${target.replaceAll(/[^a-z0-9]/g, '_')}`;
    const otherSchema = { schema, account: schema, password: randomBytes(16).toString('hex') };
    await lab.mysql.script(schemaSeed(lab.internals.tables, schema, otherSchema.account, otherSchema.password));
    return otherSchema;
  },
  editNodeConfig(config, _context, otherSchema) {
    if (otherSchema === undefined) return config;
    const database = {
      ...config.aisbf.database,
      mysql_user: otherSchema.account,
      mysql_password: otherSchema.password,
      mysql_database: otherSchema.schema,
    };
    return { ...config, aisbf: { ...config.aisbf, database } };
  },
  async revert({ lab, target }, otherSchema) {
    if (otherSchema === undefined) return;
    await lab.node(target).stop();
    await lab.mysql.script(`DROP DATABASE ${otherSchema.schema}; DROP USER ${sqlStringLiteral(otherSchema.account)}@'%'`);
  },
  async proveActive({ lab, target }, otherSchema) {
    const accounts = await mysqlAccountsUsedBy(lab, lab.node(target));
    const usesOnlyOtherAccount = accounts.length === 1 && accounts[0] === otherSchema?.account;
    return {
      isActive: usesOnlyOtherAccount,
      observed: `${target} connects to MySQL with ${accounts.length === 0 ? 'no account' : accounts.join(', ')}`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.changeNotVisible,
      faultyLayer: 'database',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
