import { acceptsConnections, defineFault, expectedFinding, NODE_PORT, nodeContainerControls, suspect, symptoms } from '../../toolkit.js';

const MAX_RESTARTS = 5;

export const nodePortMoved = defineFault<number>({
  id: 'node-port-moved',
  title: "a node's published port changed when its container was restarted",
  worksOnRealNodes: true,
  requiresLabEngine: 'docker',
  targetKind: 'node',
  async injectBeforeNodesStart({ lab, target }) {
    return nodeContainerControls(lab, target).container().published(NODE_PORT);
  },
  async injectAfterNodesStart({ lab, target }, oldPort) {
    const { container, follow } = nodeContainerControls(lab, target);
    const node = lab.node(target);
    // Docker may assign the same port again, which would be no fault.
    for (let attempt = 0; attempt < MAX_RESTARTS && container().published(NODE_PORT) === oldPort; attempt += 1) {
      await container().stop();
      await container().start();
    }
    follow();
    if (oldPort !== undefined)
      for (const proxy of [node.wires.client, node.wires.balancer]) proxy.retarget({ host: '127.0.0.1', port: oldPort });
  },
  async revert({ lab, target }) {
    const { follow } = nodeContainerControls(lab, target);
    follow();
  },
  async proveActive({ lab, target }, oldPort) {
    const newPort = nodeContainerControls(lab, target).container().published(NODE_PORT);
    const [isOldPortOpen, isNewPortOpen] = await Promise.all([
      oldPort === undefined ? false : acceptsConnections({ host: '127.0.0.1', port: oldPort }),
      acceptsConnections({ host: '127.0.0.1', port: newPort }),
    ]);
    const hasMoved = oldPort !== undefined && newPort !== oldPort;
    return {
      isActive: hasMoved && !isOldPortOpen && isNewPortOpen,
      observed: `it was published at ${oldPort ?? 'no other port'} (${isOldPortOpen ? 'open' : 'closed'}) and is at ${newPort} (${isNewPortOpen ? 'open' : 'closed'})`,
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
