import {
  acceptsConnections,
  defineFault,
  directEndpoint,
  expectedFinding,
  inspectNodeContainer,
  nodeContainerControls,
  suspect,
  symptoms,
} from '../../toolkit.js';

/** Connections hang in both directions and are not reset. */
export const nodeCutOff = defineFault({
  id: 'node-cut-off',
  title: "a node's container was taken off its networks",
  worksOnRealNodes: true,
  requiresLabEngine: 'docker',
  targetKind: 'node',
  async injectAfterNodesStart({ lab, target }) {
    const { network, front, container } = nodeContainerControls(lab, target);
    for (const labNetwork of [network, front]) if (labNetwork !== undefined) await container().leave(labNetwork);
  },
  async revert({ lab, target }) {
    const { network, front, container, follow } = nodeContainerControls(lab, target);
    for (const labNetwork of [network, front]) if (labNetwork !== undefined) await container().join(labNetwork);
    // Rejoining has changed the container's addresses and its published port, and the lab's TCP proxies must use the new ones.
    follow();
  },
  async proveActive({ lab, target }) {
    const { Running, networks } = await inspectNodeContainer(lab, target);
    const isOpen = await acceptsConnections(directEndpoint(lab.node(target)));
    return {
      isActive: Running && networks.length === 0 && !isOpen,
      observed: `its container ${Running ? 'runs' : 'does not run'} in ${networks.length} networks; its port is ${isOpen ? 'open' : 'out of reach'}`,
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
