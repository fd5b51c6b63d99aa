import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { addBalancerProxy, removeBalancerProxy } from './edges.js';
import { expectedFinding, suspect, symptoms } from './expect.js';

/** The proof sends this many concurrent requests, which exceeds the whole range of `burst`. */
const REQUESTS = 24;

const sendBurst = async (url: string): Promise<readonly number[]> =>
  (await Promise.all(Array.from({ length: REQUESTS }, () => send(`${url}/`)))).map(({ status }) => status);

/**
 * Fault: a rate limiter in front of the balancer allows a burst and a few requests per second, and returns 429 beyond that. The lab
 * injects it as a proxy (`edge`). The proof counts the 429 responses with and without that proxy.
 */
export const balancerRateLimits = defineFault({
  id: 'balancer-rate-limits',
  title: 'the edge limits how often clients may send requests',
  released: true,
  at: 'none',
  ranges: { burst: [2, 8], perSecond: [0.5, 4] },
  starting: ({ lab, drawn }) =>
    addBalancerProxy(lab, { kind: 'limit', burst: Math.round(drawn('burst')), perSecond: drawn('perSecond'), status: 429 }),
  undo: ({ lab }, edge) => removeBalancerProxy(lab, edge),
  async prove({ lab }, edge) {
    const rejectedWithProxy = (await sendBurst(edge?.url ?? lab.balancer.url)).filter((status) => status === 429).length;
    const rejectedWithoutProxy = (await sendBurst(lab.balancer.url)).filter((status) => status === 429).length;
    return {
      inForce: rejectedWithProxy > 0 && rejectedWithoutProxy === 0,
      seen: `of ${REQUESTS} requests in parallel, ${rejectedWithProxy} get 429 at the edge, ${rejectedWithoutProxy} at the balancer behind it`,
    };
  },
  expect: () => expectedFinding(symptoms.everyOtherRequestFails, 'balancer', 'harness', suspect.balancer),
});
