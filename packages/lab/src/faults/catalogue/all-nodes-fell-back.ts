import {
  allNodes,
  cutMysql,
  defineFault,
  expectedFinding,
  needs,
  proveUsesSqlite,
  restoreMysql,
  stopAndDeleteSqlite,
  suspect,
  symptoms,
} from '../toolkit.js';

/** Comparing nodes does not reveal this fault, because all behave alike. */
export const allNodesFellBack = defineFault({
  id: 'all-nodes-fell-back',
  title: 'every node has fallen back from MySQL to a local SQLite file',
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.mysql],
  nodesToRestart: allNodes,
  async injectBeforeNodesStart({ lab }) {
    await cutMysql(lab.nodes);
  },
  injectAfterNodesStart: ({ lab }) => restoreMysql(lab.nodes),
  revert: ({ lab }) => stopAndDeleteSqlite(lab.nodes),
  async proveActive({ lab }) {
    const observations: string[] = [];
    let isActive = true;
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
      suspects: [suspect.wholeCluster],
    }),
});
