import {
  defineFault,
  expectedFinding,
  labGlobalToken,
  needs,
  removeBalancerMiddleware,
  send,
  setBalancerMiddleware,
  suspect,
  symptoms,
  urlCachingMiddleware,
} from '../toolkit.js';

/** The proof reads a URL this many times. That exceeds the maximum of `afterUses` below, so the response is certain to be cached. */
const WARM_UP_READS = 6;

/** The balancer ignores the token. It caches a URL after `afterUses` requests and keeps it for `forSeconds`. */
export const balancerKeepsResponses = defineFault({
  id: 'balancer-keeps-responses',
  title: 'the balancer caches authenticated responses and returns them to other clients',
  worksOnRealNodes: true,
  requiresLabEngine: 'native',
  targetKind: 'none',
  requires: [needs.authentication],
  randomParameters: { afterUses: { min: 1, max: 4, integer: true }, forSeconds: { min: 2, max: 60 } },
  async injectAfterNodesStart({ lab, parameter }) {
    const cachingMiddleware = urlCachingMiddleware({
      afterUses: Math.round(parameter('afterUses')),
      forMs: 1000 * parameter('forSeconds'),
    });
    setBalancerMiddleware(lab, cachingMiddleware);
  },
  async revert({ lab }) {
    removeBalancerMiddleware(lab);
  },
  async proveActive({ lab }) {
    const token = labGlobalToken(lab);
    // The timestamp makes the URL unique, so no earlier response is cached for it.
    const path = `/api/v1/providers?lab=${Date.now()}`;
    for (let read = 0; read < WARM_UP_READS; read += 1) await send(`${lab.balancer.url}${path}`, { token });
    const balancerStatus = (await send(`${lab.balancer.url}${path}`)).status;
    const directStatuses = await Promise.all(lab.nodes.map(async ({ url }) => (await send(`${url}${path}`)).status));
    return {
      isActive: balancerStatus === 200 && directStatuses.every((status) => status === 401),
      observed: `without a token a listing gets ${balancerStatus} through the balancer, after it was read with one, and ${directStatuses.join(', ')} directly`,
    };
  },
  expectedDiagnosis: () =>
    expectedFinding({ symptom: symptoms.staleCache, faultyLayer: 'balancer', fixCategory: 'infrastructure', suspects: [suspect.balancer] }),
});
