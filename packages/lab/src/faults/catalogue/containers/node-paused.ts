import {
  acceptsConnections,
  defineFault,
  directEndpoint,
  expectedFinding,
  inspectNodeContainer,
  send,
  suspect,
  symptoms,
} from '../../toolkit.js';

const TIMEOUT_MS = 1500;

export const nodePaused = defineFault({
  id: 'node-paused',
  title: "a node's container is paused: it accepts connections and never responds",
  worksOnRealNodes: true,
  requiresLabEngine: 'docker',
  targetKind: 'node',
  async injectAfterNodesStart({ lab, target }) {
    await lab.node(target).freeze();
  },
  async revert({ lab, target }) {
    if ((await inspectNodeContainer(lab, target)).Paused) await lab.node(target).thaw();
  },
  async proveActive({ lab, target }) {
    const { Paused } = await inspectNodeContainer(lab, target);
    const endpoint = directEndpoint(lab.node(target));
    const isOpen = await acceptsConnections(endpoint);
    const outcome = await send(`http://${endpoint.host}:${endpoint.port}/`, { timeoutMs: TIMEOUT_MS }).then(
      ({ status }) => `returns ${status}`,
      () => 'does not respond',
    );
    return {
      isActive: Paused && isOpen && outcome === 'does not respond',
      observed: `its container is ${Paused ? 'paused' : 'not paused'}; its port is ${isOpen ? 'open' : 'closed'} and ${outcome}`,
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
