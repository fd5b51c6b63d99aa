import { acceptsConnections, defineFault, directEndpoint, expectedFinding, replyWithin, suspect, symptoms } from '../toolkit.js';

const TIMEOUT_MS = 1000;
/** After it is thawed, a node first works through the requests that queued up. The revert waits this long for it. */
const CATCH_UP_MS = 30_000;

const rootUrl = ({ host, port }: { readonly host: string; readonly port: number }): string => `http://${host}:${port}/`;

/** The kernel still accepts connections for a frozen process. */
export const nodeHangs = defineFault({
  id: 'node-hangs',
  title: 'a node accepts connections and never responds',
  worksOnRealNodes: true,
  targetKind: 'node',
  slowToDiagnose: true,
  async injectAfterNodesStart({ lab, target }) {
    await lab.node(target).freeze();
  },
  async revert({ lab, target }) {
    const node = lab.node(target);
    await node.thaw();
    await replyWithin(rootUrl(directEndpoint(node)), CATCH_UP_MS);
  },
  async proveActive({ lab, target }) {
    const endpoint = directEndpoint(lab.node(target));
    const isOpen = await acceptsConnections(endpoint);
    const reply = await replyWithin(rootUrl(endpoint), TIMEOUT_MS);
    return {
      isActive: isOpen && reply === undefined,
      observed: `its own port is ${isOpen ? 'open' : 'closed'}; GET / gets ${reply === undefined ? `no response within ${TIMEOUT_MS} ms` : reply.status}`,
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
