import { acceptsConnections, defineFault, expectedFinding, needs, suspect } from '../toolkit.js';

export const mysqlDown = defineFault({
  id: 'mysql-down',
  title: 'the shared MySQL is down',
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.mysql],
  injectAfterNodesStart: ({ lab }) => lab.mysql.stop(),
  revert: ({ lab }) => lab.mysql.start(),
  async proveActive({ lab }) {
    const isOpen = await acceptsConnections(lab.mysql.endpoint);
    const runningNodes = lab.nodes.filter((node) => node.running()).length;
    return {
      isActive: !isOpen && runningNodes === lab.nodes.length,
      observed: `its port is ${isOpen ? 'open' : 'closed'}; ${runningNodes} nodes run`,
    };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'database', fixCategory: 'infrastructure', suspects: [suspect.store('mysql')] }),
});
