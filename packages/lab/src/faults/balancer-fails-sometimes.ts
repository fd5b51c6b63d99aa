import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { addBalancerProxy, removeBalancerProxy } from './edges.js';
import { expectedFinding, suspect, symptoms } from './expect.js';

/** If 10% of requests fail, the chance that all of these succeed is 1 in 40,000. */
const REQUESTS = 100;

async function countBadGateways(url: string): Promise<number> {
  let failures = 0;
  for (let sent = 0; sent < REQUESTS; sent += 1) if ((await send(`${url}/`)).status === 502) failures += 1;
  return failures;
}

/**
 * Fault: the balancer returns 502 for a random share of requests, regardless of client and node. The lab injects it with a proxy (`edge`)
 * in front of its balancer. The proof counts the 502 responses with and without that proxy.
 */
export const balancerFailsSometimes = defineFault({
  id: 'balancer-fails-sometimes',
  title: 'the balancer returns 502 for a share of all requests',
  released: true,
  at: 'none',
  ranges: { share: [0.12, 0.6] },
  starting: ({ lab, drawn }) => addBalancerProxy(lab, { kind: 'fail', share: drawn('share') }),
  undo: ({ lab }, edge) => removeBalancerProxy(lab, edge),
  async prove({ lab }, edge) {
    const failures = await countBadGateways(edge?.url ?? lab.balancer.url);
    const failuresWithoutProxy = await countBadGateways(lab.balancer.url);
    return {
      inForce: failures > 0 && failuresWithoutProxy === 0,
      seen: `${failures} of ${REQUESTS} requests get 502, and ${failuresWithoutProxy} without that proxy`,
    };
  },
  expect: () => expectedFinding(symptoms.everyOtherRequestFails, 'balancer', 'infrastructure', suspect.balancer),
});
