import {
  addNodeProxy,
  allNodesIfAtLeast,
  defineFault,
  expectedFinding,
  MAX_BODY_BYTES,
  nodeUrls,
  removeNodeProxy,
  statusOfLargeRequest,
  suspect,
} from '../toolkit.js';

/** The proof's payload stays this far below the declared limit, which leaves room for the rest of the request body. */
const MARGIN_BYTES = 1000;

export const nodeLimitsRequestSize = defineFault({
  id: 'node-limits-request-size',
  title: 'a proxy in front of one node refuses large requests that the other nodes accept',
  worksOnRealNodes: true,
  targetKind: 'node',
  // With only 1 node, this would look like a fault of the whole cluster.
  possibleTargets: allNodesIfAtLeast(2),
  randomParameters: { kilobytes: { min: 20, max: 1600 } },
  injectAndReturnState: ({ lab, target, parameter }) =>
    addNodeProxy(lab, target, { kind: 'small', maxBytes: Math.round(1000 * parameter('kilobytes')) }),
  revert: ({ lab, target }, proxy) => removeNodeProxy(lab, target, proxy),
  async proveActive({ lab, target }) {
    const { proxiedUrl, directUrl } = nodeUrls(lab.node(target));
    const bytes = MAX_BODY_BYTES - MARGIN_BYTES;
    const proxiedStatus = await statusOfLargeRequest(lab, proxiedUrl, bytes);
    const directStatus = await statusOfLargeRequest(lab, directUrl, bytes);
    return {
      isActive: proxiedStatus === 413 && directStatus !== 413,
      observed: `a request of ${bytes} bytes gets ${proxiedStatus} on the clients' port and ${directStatus} on its own`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({ faultyLayer: 'node', fixCategory: 'infrastructure', suspects: [suspect.node(labSpec, target)] }),
});
