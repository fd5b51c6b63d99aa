import {
  defineFault,
  expectedFinding,
  mysqlAccountsUsedBy,
  needs,
  onlyTargetNode,
  productionSeed,
  requestWithUserToken,
  type SecondMysql,
  suspect,
  symptoms,
  watchMysql,
} from '../toolkit.js';

/**
 * One node uses a clone of the database on another server. Schema name, users and tokens are equal, so the fault shows only when data
 * changes.
 */
export const nodeOnOtherDatabaseServer = defineFault<SecondMysql>({
  id: 'node-on-other-database-server',
  title: 'a node uses a clone of the database on another server',
  worksOnRealNodes: true,
  targetKind: 'node',
  requires: [needs.tokenLookups],
  nodesToRestart: onlyTargetNode,
  async injectBeforeNodesStart({ lab, target }) {
    const clone = await lab.internals.secondMysql(lab.node(target), `clone-${target}`);
    await clone.server.script(productionSeed(lab.spec, lab.internals.secrets, lab.internals.tables));
    return clone;
  },
  editNodeConfig(config, _context, clone) {
    if (clone === undefined) return config;
    return { ...config, aisbf: { ...config.aisbf, database: { ...config.aisbf.database, mysql_port: clone.wire.port } } };
  },
  async revert({ lab, target }, clone) {
    if (clone === undefined) return;
    await lab.node(target).stop();
    await clone.close();
  },
  async proveActive({ lab, target }, clone) {
    const node = lab.node(target);
    const accountsOnDeclaredServer = await mysqlAccountsUsedBy(lab, node);
    if (clone === undefined)
      return { isActive: false, observed: `there is no clone; ${target} connects to MySQL as ${accountsOnDeclaredServer.join(', ')}` };
    const cloneStatements = await watchMysql(clone.server, () => requestWithUserToken(lab, node));
    const usesClone = cloneStatements.some(({ host }) => host === node.spec.host);
    return {
      isActive: usesClone && accountsOnDeclaredServer.length === 0,
      observed: `the clone ${usesClone ? 'logs' : 'does not log'} statements from ${target}, the declared server ${accountsOnDeclaredServer.length === 0 ? 'does not' : 'does'}`,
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
