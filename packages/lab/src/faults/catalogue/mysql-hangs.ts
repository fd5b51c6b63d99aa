import { acceptsConnections, defineFault, expectedFinding, needs, sendsAnyData, suspect } from '../toolkit.js';

const TIMEOUT_MS = 1000;

export const mysqlHangs = defineFault({
  id: 'mysql-hangs',
  title: 'the shared MySQL accepts connections and never responds',
  worksOnRealNodes: true,
  slowToDiagnose: true,
  targetKind: 'none',
  requires: [needs.mysql],
  injectAfterNodesStart: async ({ lab }) => lab.mysql.freeze(),
  revert: async ({ lab }) => lab.mysql.thaw(),
  async proveActive({ lab }) {
    const isOpen = await acceptsConnections(lab.mysql.endpoint);
    const sendsGreeting = await sendsAnyData(lab.mysql.endpoint, TIMEOUT_MS);
    return {
      isActive: isOpen && !sendsGreeting,
      observed: `its port is ${isOpen ? 'open' : 'closed'}, and it ${sendsGreeting ? 'sends a greeting' : 'sends nothing'}`,
    };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'database', fixCategory: 'infrastructure', suspects: [suspect.store('mysql')] }),
});
