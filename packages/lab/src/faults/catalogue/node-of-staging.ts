import { defineFault, directEndpoint, expectedFinding, labGlobalToken, needs, send, suspect, symptoms } from '../toolkit.js';

export const nodeOfStaging = defineFault({
  id: 'node-of-staging',
  title: "a node's address leads to a node of staging",
  worksOnRealNodes: true,
  targetKind: 'node',
  requires: [needs.authentication],
  async injectAfterNodesStart({ lab, target }) {
    const { wires } = lab.node(target);
    for (const proxy of [wires.client, wires.balancer]) proxy.retarget(directEndpoint(lab.staging));
  },
  async revert({ lab, target }) {
    const node = lab.node(target);
    const { wires } = node;
    for (const proxy of [wires.client, wires.balancer]) proxy.retarget(directEndpoint(node));
  },
  async proveActive({ lab, target }) {
    const { url } = lab.node(target);
    const statusFor = async (token: string): Promise<number> => (await send(`${url}/api/rotations`, { token })).status;
    const productionStatus = await statusFor(labGlobalToken(lab));
    const stagingStatus = await statusFor(lab.token(lab.spec.stagingIdentity.id));
    return {
      isActive: productionStatus === 403 && stagingStatus === 200,
      observed: `it returns ${productionStatus} to production's token and ${stagingStatus} to staging's`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.tokenWorksHereNotThere,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
