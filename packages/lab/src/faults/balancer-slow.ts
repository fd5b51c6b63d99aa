import type { Edge } from '../net/edge.js';
import { defineFault } from './define-fault.js';
import { addBalancerProxy, removeBalancerProxy } from './edges.js';
import { expectedFinding, suspect } from './expect.js';
import { measureRootLatencyMs } from './observe/reply.js';

/**
 * Fault: the balancer delays every request, as if its queue were full. The lab injects it with a proxy (`edge`) in front of its balancer.
 * The proof times `GET /` with and without that proxy, and expects at least 90% of the delay as the difference.
 */
export const balancerSlow = defineFault<Edge>({
  id: 'balancer-slow',
  title: 'the balancer delays every request',
  released: true,
  waits: true,
  at: 'none',
  ranges: { delayMs: [1100, 4400] },
  starting: ({ lab, drawn }) => addBalancerProxy(lab, { kind: 'delay', ms: drawn('delayMs') }),
  undo: ({ lab }, edge) => removeBalancerProxy(lab, edge),
  async prove({ lab, drawn }, edge) {
    const msWithoutProxy = await measureRootLatencyMs(lab.balancer.url);
    const msWithProxy = await measureRootLatencyMs(edge?.url ?? lab.balancer.url);
    return {
      inForce: msWithProxy - msWithoutProxy >= 0.9 * drawn('delayMs'),
      seen: `GET / takes ${msWithProxy} ms, and ${msWithoutProxy} ms without that proxy`,
    };
  },
  expect: () => expectedFinding(null, 'balancer', 'infrastructure', suspect.balancer),
});
