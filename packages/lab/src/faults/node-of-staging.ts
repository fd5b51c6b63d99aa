import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { expected, suspect, symptoms } from './expect.js';

/** The address of a node was given to a node of staging. */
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
    const ours = await statusFor(lab.internals.secrets.own);
    const theirs = await statusFor(lab.token(lab.spec.stagingIdentity.id));
    return { inForce: ours === 403 && theirs === 200, seen: `it returns ${ours} to our token and ${theirs} to staging's` };
  },
  expect: (spec, target) => expected(symptoms.tokenHere, 'node', 'infrastructure', suspect.node(spec, target)),
});
