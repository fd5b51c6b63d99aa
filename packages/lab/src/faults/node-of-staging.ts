import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';

/**
 * Fault: a production node's address was reassigned to a staging node. The lab points the node's incoming links (`wires`) at its staging
 * node. The proof shows that the address rejects production's token and accepts staging's.
 */
export const nodeOfStaging = defineFault({
  id: 'node-of-staging',
  title: "a node's address leads to a node of staging",
  released: true,
  at: 'node',
  async started({ lab, place: target }) {
    const { client, balancer } = lab.node(target).wires;
    for (const wire of [client, balancer]) wire.retarget(lab.staging.own);
  },
  async undo({ lab, place: target }) {
    const { own, wires } = lab.node(target);
    for (const wire of [wires.client, wires.balancer]) wire.retarget(own);
  },
  async prove({ lab, place: target }) {
    const { url } = lab.node(target);
    const statusFor = async (token: string): Promise<number> => (await send(`${url}/api/rotations`, { token })).status;
    const productionStatus = await statusFor(lab.internals.secrets.own);
    const stagingStatus = await statusFor(lab.token(lab.spec.stagingIdentity.id));
    return {
      inForce: productionStatus === 403 && stagingStatus === 200,
      seen: `it returns ${productionStatus} to production's token and ${stagingStatus} to staging's`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.tokenWorksHereNotThere, 'node', 'infrastructure', suspect.node(spec, target)),
});
