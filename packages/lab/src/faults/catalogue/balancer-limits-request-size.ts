import {
  type BalancerMiddleware,
  defineFault,
  expectedFinding,
  MAX_BODY_BYTES,
  removeBalancerMiddleware,
  sendError,
  setBalancerMiddleware,
  statusOfLargeRequest,
  suspect,
} from '../toolkit.js';

/** The proof's payload stays this far below the declared limit, which leaves room for the rest of the request body. */
const MARGIN_BYTES = 1000;

const ERROR_PAGE =
  '<html><head><title>413 Request Entity Too Large</title></head><body><h1>413 Request Entity Too Large</h1></body></html>\n';

const limitBodySize =
  (maxBytes: number): BalancerMiddleware =>
  (request, response) => {
    if (Number(request.headers['content-length'] ?? 0) <= maxBytes) return false;
    sendError(response, 413, ERROR_PAGE, { 'content-type': 'text/html' });
    return true;
  };

export const balancerLimitsRequestSize = defineFault({
  id: 'balancer-limits-request-size',
  title: 'the balancer refuses large requests that the nodes accept',
  worksOnRealNodes: true,
  requiresLabEngine: 'native',
  targetKind: 'none',
  randomParameters: { kilobytes: { min: 20, max: 1600 } },
  async injectAfterNodesStart({ lab, parameter }) {
    setBalancerMiddleware(lab, limitBodySize(Math.round(1000 * parameter('kilobytes'))));
  },
  async revert({ lab }) {
    removeBalancerMiddleware(lab);
  },
  async proveActive({ lab }) {
    const bytes = MAX_BODY_BYTES - MARGIN_BYTES;
    const balancerStatus = await statusOfLargeRequest(lab, lab.balancer.url, bytes);
    const directStatuses = await Promise.all(lab.nodes.map(({ url }) => statusOfLargeRequest(lab, url, bytes)));
    return {
      isActive: balancerStatus === 413 && !directStatuses.includes(413),
      observed: `a request of ${bytes} bytes gets ${balancerStatus} through the balancer, ${directStatuses.join(', ')} directly`,
    };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'balancer', fixCategory: 'infrastructure', suspects: [suspect.balancer] }),
});
