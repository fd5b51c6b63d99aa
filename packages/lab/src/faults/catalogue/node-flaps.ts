import { defineFault, expectedFinding, nodeUrls, replyWithin, suspect, symptoms } from '../toolkit.js';

const RESET_EVERY_NTH = 3;
const EXPECTED_RESETS = 2;
const PROOF_CONNECTIONS = EXPECTED_RESETS * RESET_EVERY_NTH;
const TIMEOUT_MS = 2000;

/** Every third new connection to a node is reset, while established connections keep working. */
export const nodeFlaps = defineFault({
  id: 'node-flaps',
  title: 'a node resets every third new connection',
  worksOnRealNodes: true,
  targetKind: 'node',
  async injectAfterNodesStart({ lab, target }) {
    const { wires } = lab.node(target);
    wires.client.reset(RESET_EVERY_NTH);
    wires.balancer.reset(RESET_EVERY_NTH);
  },
  async revert({ lab, target }) {
    const { wires } = lab.node(target);
    await Promise.all([wires.client.revert(), wires.balancer.revert()]);
  },
  async proveActive({ lab, target }) {
    const { proxiedUrl, directUrl } = nodeUrls(lab.node(target));
    const directReply = await replyWithin(`${directUrl}/`, TIMEOUT_MS);
    let lost = 0;
    for (let attempt = 0; attempt < PROOF_CONNECTIONS; attempt += 1)
      if ((await replyWithin(`${proxiedUrl}/`, TIMEOUT_MS)) === undefined) lost += 1;
    return {
      isActive: directReply?.status === 200 && lost === EXPECTED_RESETS,
      observed: `${lost} of ${PROOF_CONNECTIONS} new connections are lost on the clients' port; its own port returns ${directReply?.status ?? 'nothing'}`,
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
