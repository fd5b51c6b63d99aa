import { MAX_BODY_BYTES } from '../files/cluster-document.js';
import type { Hop } from '../net/hop.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { statusOfLargeRequest } from './observe/large-request.js';

/** Returns a balancer handler that rejects larger bodies with nginx's 413 page, before they reach a node. */
const limitBodySize =
  (maxBytes: number): Hop =>
  (request, response) => {
    if (Number(request.headers['content-length'] ?? 0) <= maxBytes) return false;
    request.resume();
    response
      .writeHead(413, { 'content-type': 'text/html' })
      .end('<html><head><title>413 Request Entity Too Large</title></head><body><h1>413 Request Entity Too Large</h1></body></html>\n');
    return true;
  };

/**
 * Fault: the balancer's body size limit is lower than the one that the cluster file declares. The proof sends a request just below the
 * declared limit, and expects 413 from the balancer but not from any node.
 */
export const balancerLimitsRequestSize = defineFault({
  id: 'balancer-limits-request-size',
  title: 'the balancer refuses large requests that the nodes accept',
  released: true,
  engine: 'native',
  at: 'none',
  ranges: { kilobytes: [20, 1600] },
  async started({ lab, drawn }) {
    lab.balancer.interpose(limitBodySize(Math.round(1000 * drawn('kilobytes'))));
  },
  async undo({ lab }) {
    lab.balancer.interpose(undefined);
  },
  async prove({ lab }) {
    const bytes = MAX_BODY_BYTES - 1000;
    const balancerStatus = await statusOfLargeRequest(lab, lab.balancer.url, bytes);
    const directStatuses = await Promise.all(lab.nodes.map(({ url }) => statusOfLargeRequest(lab, url, bytes)));
    return {
      inForce: balancerStatus === 413 && !directStatuses.includes(413),
      seen: `a request of ${bytes} bytes gets ${balancerStatus} through the balancer, ${directStatuses.join(', ')} directly`,
    };
  },
  expect: () => expectedFinding(null, 'balancer', 'infrastructure', suspect.balancer),
});
