import { setTimeout as sleep } from 'node:timers/promises';
import { addBalancerProxy, defineFault, expectedFinding, removeBalancerProxy, send, suspect, symptoms } from '../toolkit.js';

/** The size of the proxy's connection pool, which it uses round-robin. */
const CONNECTIONS = 3;

async function countBadGateways(url: string): Promise<number> {
  const replies = await Promise.all(Array.from({ length: CONNECTIONS }, () => send(`${url}/`)));
  return replies.filter(({ status }) => status === 502).length;
}

/** Refreshing may take several rounds of requests, because on a busy machine a connection can go stale between two rounds. */
const MAX_ROUNDS = 10;

async function refreshConnections(url: string): Promise<void> {
  for (let round = 0; round < MAX_ROUNDS; round += 1) if ((await countBadGateways(url)) === 0) return;
}

/** The balancer keeps idle connections longer than the nodes do, so after a pause the first request on each gets 502. */
export const balancerKeepsStaleConnections = defineFault({
  id: 'balancer-keeps-stale-connections',
  title: 'the balancer uses connections that the nodes have closed',
  worksOnRealNodes: true,
  targetKind: 'none',
  randomParameters: { idleMs: { min: 100, max: 600 } },
  injectBeforeNodesStart: ({ lab, parameter }) =>
    addBalancerProxy(lab, { kind: 'stale', connections: CONNECTIONS, afterMs: parameter('idleMs') }),
  revert: ({ lab }, proxy) => removeBalancerProxy(lab, proxy),
  async proveActive({ lab, parameter }, proxy) {
    const url = proxy?.url ?? lab.balancer.url;
    await refreshConnections(url);
    await sleep(2 * parameter('idleMs'));
    const failures = await countBadGateways(url);
    const failuresWithoutProxy = await countBadGateways(lab.balancer.url);
    return {
      isActive: failures === CONNECTIONS && failuresWithoutProxy === 0,
      observed: `after a pause ${failures} of ${CONNECTIONS} requests get 502, and ${failuresWithoutProxy} without that proxy`,
    };
  },
  expectedDiagnosis: () =>
    expectedFinding({
      symptom: symptoms.everyOtherRequestFails,
      faultyLayer: 'balancer',
      fixCategory: 'infrastructure',
      suspects: [suspect.balancer],
    }),
});
