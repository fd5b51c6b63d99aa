import type { Edge } from '../net/edge.js';
import { defineFault } from './define-fault.js';
import { addBalancerProxy, removeBalancerProxy } from './edges.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { defaultLabProvider, sendUniqueChat } from './observe/chat.js';

/** The provider's response time: above the whole range of `limitMs`, and far below the latency limits of the routes. */
const COMPLETION_MS = 900;

/**
 * Fault: the balancer's timeout is shorter than the routes allow. The lab slows a provider down and puts a proxy (`edge`) with that
 * timeout in front of its balancer. The proof shows that a chat gets 504 through the proxy and 200 without it.
 */
export const balancerGivesUpEarly = defineFault<Edge>({
  id: 'balancer-gives-up-early',
  title: 'the balancer times out before nodes have responded',
  released: true,
  at: 'none',
  ranges: { limitMs: [150, 700] },
  starting: ({ lab, drawn }) => addBalancerProxy(lab, { kind: 'give-up', afterMs: drawn('limitMs') }),
  async started({ lab }) {
    await lab.upstreams.behave(defaultLabProvider(lab).id, { kind: 'slow', ms: COMPLETION_MS });
  },
  async undo({ lab }, edge) {
    await lab.upstreams.behave(defaultLabProvider(lab).id, { kind: 'answer' });
    await removeBalancerProxy(lab, edge);
  },
  async prove({ lab }, edge) {
    const withProxy = await sendUniqueChat(lab, { url: edge?.url ?? lab.balancer.url });
    const withoutProxy = await sendUniqueChat(lab, lab.balancer);
    return {
      inForce: withProxy.status === 504 && withoutProxy.status === 200,
      seen: `a chat over ${defaultLabProvider(lab).id} gets ${withProxy.status}, and ${withoutProxy.status} without that proxy`,
    };
  },
  expect: () => expectedFinding(symptoms.everyOtherRequestFails, 'balancer', 'infrastructure', suspect.balancer),
});
