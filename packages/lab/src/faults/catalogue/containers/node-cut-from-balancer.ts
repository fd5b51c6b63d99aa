import {
  acceptsConnections,
  assertDirectLink,
  defineFault,
  directEndpoint,
  type Endpoint,
  expectedFinding,
  NODE_PORT,
  nodeContainerControls,
  probeTcpPort,
  sampleBalancerStatuses,
  suspect,
  symptoms,
  waitUntil,
} from '../../toolkit.js';

const MAX_WAIT_MS = 60_000;
/** The kernel takes 3 s to report an unused address as unreachable, so this time-out must be longer. */
const CONNECT_TIMEOUT_MS = 5_000;

/** Waits until connections to a removed address fail. They hang for as long as the kernel still has the address cached. */
async function waitUntilUnreachable(endpoint: Endpoint): Promise<void> {
  const unreachable = waitUntil(async () => (await probeTcpPort(endpoint, CONNECT_TIMEOUT_MS)) === 'closed', {
    timeoutMs: MAX_WAIT_MS,
    timeoutError: () => new Error(`Connections to ${endpoint.host} still hang, so the balancer may time out instead of failing at once.`),
  });
  // The link is cut either way, so the fault's proof decides whether the lab can go on.
  await unreachable.catch((error: Error) => process.emitWarning(error));
}

export const nodeCutFromBalancer = defineFault({
  id: 'node-cut-from-balancer',
  title: 'the balancer lost its link to one node, which responds to direct requests',
  worksOnRealNodes: true,
  requiresLabEngine: 'docker',
  targetKind: 'node',
  async injectAfterNodesStart({ lab, target }) {
    assertDirectLink(lab, 'node-cut-from-balancer', "a route to the node's container");
    const { front, container } = nodeContainerControls(lab, target);
    if (front === undefined) return;
    const endpoint = { host: container().addressIn(front), port: NODE_PORT };
    await container().leave(front);
    await waitUntilUnreachable(endpoint);
  },
  async revert({ lab, target }) {
    const { front, container, follow } = nodeContainerControls(lab, target);
    if (front !== undefined) await container().join(front);
    // Rejoining has changed the container's addresses, and the lab's TCP proxies must use the new ones.
    follow();
  },
  async proveActive({ lab, target }) {
    const { front, container } = nodeContainerControls(lab, target);
    const isInNetwork = front !== undefined && (await container().networks()).includes(front.name);
    const isListening = await acceptsConnections(directEndpoint(lab.node(target)));
    const statuses = await sampleBalancerStatuses(lab);
    const failed = statuses.filter((status) => status >= 500).length;
    return {
      isActive: isListening && !isInNetwork && failed > 0,
      observed: `${target} ${isListening ? 'listens' : 'does not listen'} and is ${isInNetwork ? '' : 'not '}in the balancer's network; ${failed} of ${statuses.length} requests through the balancer fail`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.everyOtherRequestFails,
      faultyLayer: 'balancer',
      fixCategory: 'infrastructure',
      suspects: [suspect.balancer, suspect.node(labSpec, target)],
    }),
});
