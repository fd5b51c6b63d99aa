import { defineFault } from './define-fault.js';
import { addBalancerProxy, removeBalancerProxy } from './edges.js';
import { expectedFinding, suspect } from './expect.js';
import { isStreamComplete } from './observe/stream.js';

/**
 * Fault: the balancer truncates streams, as a time or size limit would. The lab puts a proxy (`edge`) in front of its balancer that ends
 * streams after a random number of bytes. The proof requests a stream with and without that proxy.
 */
export const balancerCutsStreams = defineFault({
  id: 'balancer-cuts-streams',
  title: 'the balancer ends streams before they are complete',
  released: true,
  at: 'none',
  ranges: { bytes: [100, 500] },
  starting: ({ lab, drawn }) => addBalancerProxy(lab, { kind: 'cut', afterBytes: Math.round(drawn('bytes')) }),
  undo: ({ lab }, edge) => removeBalancerProxy(lab, edge),
  async prove({ lab }, edge) {
    const isCompleteWithProxy = await isStreamComplete(lab, edge?.url ?? lab.balancer.url);
    const isCompleteWithoutProxy = await isStreamComplete(lab, lab.balancer.url);
    return {
      inForce: !isCompleteWithProxy && isCompleteWithoutProxy,
      seen: `a stream is ${isCompleteWithProxy ? 'complete' : 'truncated'}, and ${isCompleteWithoutProxy ? 'complete' : 'truncated'} without that proxy`,
    };
  },
  expect: () => expectedFinding(null, 'balancer', 'infrastructure', suspect.balancer),
});
