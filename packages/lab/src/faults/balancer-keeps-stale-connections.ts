import { setTimeout as sleep } from 'node:timers/promises';
import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { addBalancerProxy, removeBalancerProxy } from './edges.js';
import { expectedFinding, suspect, symptoms } from './expect.js';

/** The size of the proxy's connection pool, which it uses round-robin. */
const CONNECTIONS = 3;

/** Sends 1 request for each pooled connection, concurrently, and counts the 502 responses. */
async function countBadGateways(url: string): Promise<number> {
  const replies = await Promise.all(Array.from({ length: CONNECTIONS }, () => send(`${url}/`)));
  return replies.filter(({ status }) => status === 502).length;
}

/** On a busy machine a connection may go stale between two rounds, so several rounds may be needed. */
const MAX_ROUNDS = 10;

async function refreshConnections(url: string): Promise<void> {
  for (let round = 0; round < MAX_ROUNDS; round += 1) if ((await countBadGateways(url)) === 0) return;
}

/**
 * Fault: the balancer keeps idle connections longer than the nodes do, so after a pause the first request on each gets 502. A proxy
 * (`edge`) in front of the lab's balancer simulates this. The proof refreshes every connection, waits twice the idle limit, and expects
 * all to fail.
 */
export const balancerKeepsStaleConnections = defineFault({
  id: 'balancer-keeps-stale-connections',
  title: 'the balancer uses connections that the nodes have closed',
  released: true,
  at: 'none',
  ranges: { idleMs: [100, 600] },
  starting: ({ lab, drawn }) => addBalancerProxy(lab, { kind: 'stale', connections: CONNECTIONS, afterMs: drawn('idleMs') }),
  undo: ({ lab }, edge) => removeBalancerProxy(lab, edge),
  async prove({ lab, drawn }, edge) {
    const url = edge?.url ?? lab.balancer.url;
    await refreshConnections(url);
    await sleep(2 * drawn('idleMs'));
    const failures = await countBadGateways(url);
    const failuresWithoutProxy = await countBadGateways(lab.balancer.url);
    return {
      inForce: failures === CONNECTIONS && failuresWithoutProxy === 0,
      seen: `after a pause ${failures} of ${CONNECTIONS} requests get 502, and ${failuresWithoutProxy} without that proxy`,
    };
  },
  expect: () => expectedFinding(symptoms.everyOtherRequestFails, 'balancer', 'infrastructure', suspect.balancer),
});
