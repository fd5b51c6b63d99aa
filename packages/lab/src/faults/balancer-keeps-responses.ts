import { cachingHop } from '../net/caching-hop.js';
import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';

/** Exceeds the whole range of `afterUses`, so that the response is certain to be cached. */
const WARM_UP_READS = 6;

/**
 * Fault: the balancer caches GET responses by URL and ignores the token. It caches a URL after `afterUses` requests and keeps it for
 * `forSeconds`. The proof warms the cache with a token, then shows that a request without one gets 200 from the balancer and 401 from the
 * nodes.
 */
export const balancerKeepsResponses = defineFault({
  id: 'balancer-keeps-responses',
  title: 'the balancer caches authenticated responses and returns them to other clients',
  released: true,
  engine: 'native',
  at: 'none',
  ranges: { afterUses: [1, 4], forSeconds: [2, 60] },
  async started({ lab, drawn }) {
    lab.balancer.interpose(cachingHop({ afterUses: Math.round(drawn('afterUses')), forMs: 1000 * drawn('forSeconds') }));
  },
  async undo({ lab }) {
    lab.balancer.interpose(undefined);
  },
  async prove({ lab }) {
    const token = lab.internals.secrets.own;
    const path = `/api/v1/providers?lab=${Date.now()}`;
    for (let read = 0; read < WARM_UP_READS; read += 1) await send(`${lab.balancer.url}${path}`, { token });
    const balancerStatus = (await send(`${lab.balancer.url}${path}`)).status;
    const directStatuses = await Promise.all(lab.nodes.map(async ({ url }) => (await send(`${url}${path}`)).status));
    return {
      inForce: balancerStatus === 200 && directStatuses.every((status) => status === 401),
      seen: `without a token a listing gets ${balancerStatus} through the balancer, after it was read with one, and ${directStatuses.join(', ')} directly`,
    };
  },
  expect: () => expectedFinding(symptoms.staleCache, 'balancer', 'infrastructure', suspect.balancer),
});
