import { defineFault } from './define-fault.js';
import { putBeforeBalancer, takeFromBalancer } from './edges.js';
import { expected, suspect } from './expect.js';
import { isWholeStream } from './observe/stream.js';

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
  starting: ({ lab, drawn }) => putBeforeBalancer(lab, { kind: 'cut', afterBytes: Math.round(drawn('bytes')) }),
  undo: ({ lab }, edge) => takeFromBalancer(lab, edge),
  async prove({ lab }, edge) {
    const isCompleteWithProxy = await isWholeStream(lab, edge?.url ?? lab.balancer.url);
    const isCompleteWithoutProxy = await isWholeStream(lab, lab.balancer.url);
    return {
      inForce: !isCompleteWithProxy && isCompleteWithoutProxy,
      seen: `a stream is ${isCompleteWithProxy ? 'complete' : 'truncated'}, and ${isCompleteWithoutProxy ? 'complete' : 'truncated'} without that proxy`,
    };
  },
  expect: () => expected(null, 'balancer', 'infrastructure', suspect.balancer),
});
