import {
  cutMysql,
  defineFault,
  expectedFinding,
  needs,
  onlyTargetNode,
  proveUsesSqlite,
  restoreMysql,
  stopAndDeleteSqlite,
  suspect,
  symptoms,
} from '../toolkit.js';

/**
 * MySQL was unreachable while a node started, so the node uses a local SQLite file until its next restart, although it is configured for
 * MySQL.
 */
export const nodeFellBackToSqlite = defineFault({
  id: 'node-fell-back-to-sqlite',
  title: 'MySQL was unreachable while a node started',
  worksOnRealNodes: true,
  targetKind: 'node',
  requires: [needs.mysql],
  nodesToRestart: onlyTargetNode,
  async injectBeforeNodesStart({ lab, target }) {
    await cutMysql([lab.node(target)]);
  },
  injectAfterNodesStart: ({ lab, target }) => restoreMysql([lab.node(target)]),
  revert: ({ lab, target }) => stopAndDeleteSqlite([lab.node(target)]),
  proveActive: ({ lab, target }) => proveUsesSqlite(lab, lab.node(target)),
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.changeNotVisible,
      faultyLayer: 'database',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
