import {
  acceptsConnections,
  defineFault,
  directEndpoint,
  expectedFinding,
  inspectNodeContainer,
  suspect,
  symptoms,
} from '../../toolkit.js';

export const nodeKilled = defineFault({
  id: 'node-killed',
  title: "a node's container was killed",
  worksOnRealNodes: true,
  requiresLabEngine: 'docker',
  targetKind: 'node',
  async injectAfterNodesStart({ lab, target }) {
    await lab.node(target).kill();
  },
  async revert({ lab, target }) {
    if (!lab.node(target).running()) await lab.node(target).start();
  },
  async proveActive({ lab, target }) {
    const { Status, ExitCode } = await inspectNodeContainer(lab, target);
    const isOpen = await acceptsConnections(directEndpoint(lab.node(target)));
    return {
      isActive: Status === 'exited' && !isOpen,
      observed: `its container is ${Status} (${ExitCode}), its port is ${isOpen ? 'open' : 'closed'}`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.everyOtherRequestFails,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
