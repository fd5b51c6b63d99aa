import { defineFault, deleteSqliteFile, expectedFinding, needs, onlyTargetNode, proveUsesSqlite, suspect, symptoms } from '../toolkit.js';

export const nodeOnSqlite = defineFault({
  id: 'node-on-sqlite',
  title: "a node's database is a local file",
  worksOnRealNodes: true,
  targetKind: 'node',
  requires: [needs.mysql],
  nodesToRestart: onlyTargetNode,
  editNodeConfig: (config) => ({ ...config, aisbf: { ...config.aisbf, database: { ...config.aisbf.database, type: 'sqlite' } } }),
  async revert({ lab, target }) {
    await lab.node(target).stop();
    await deleteSqliteFile(lab.node(target));
  },
  proveActive: ({ lab, target }) => proveUsesSqlite(lab, lab.node(target)),
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.changeNotVisible,
      faultyLayer: 'database',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
