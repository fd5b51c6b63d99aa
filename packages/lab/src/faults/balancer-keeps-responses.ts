import { keepingHop } from '../net/keeping-hop.js';
import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { expected, suspect, symptoms } from './expect.js';

/** More than any draw needs. */
const READS = 6;

/** The balancer keeps responses to GET requests and returns them to whoever asks for the same address, whatever the token. */
export const balancerKeepsResponses = defineFault({
  id: 'balancer-keeps-responses',
  title: 'the balancer caches authenticated responses and returns them to other clients',
  released: true,
  engine: 'native',
  at: 'none',
  ranges: { afterUses: [1, 4], forSeconds: [2, 60] },
  async started({ lab, drawn }) {
    lab.balancer.interpose(keepingHop({ afterUses: Math.round(drawn('afterUses')), forMs: 1000 * drawn('forSeconds') }));
  },
  async undo({ lab }) {
    lab.balancer.interpose(undefined);
  },
  async prove({ lab }) {
    const token = lab.internals.secrets.own;
    const path = `/api/v1/providers?lab=${Date.now()}`;
    for (let read = 0; read < READS; read += 1) await send(`${lab.balancer.url}${path}`, { token });
    const through = (await send(`${lab.balancer.url}${path}`)).status;
    const direct = await Promise.all(lab.nodes.map(async ({ url }) => (await send(`${url}${path}`)).status));
    return {
      inForce: through === 200 && direct.every((status) => status === 401),
      seen: `without a token a listing gets ${through} through the balancer, after its owner read it there, and ${direct.join(', ')} directly`,
    };
  },
  expect: () => expected(symptoms.staleCache, 'balancer', 'infrastructure', suspect.balancer),
});
