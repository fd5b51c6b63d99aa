import { MAX_BODY_BYTES } from '../files/cluster-document.js';
import { defineFault } from './define-fault.js';
import { addNodeProxy, removeNodeProxy } from './edges.js';
import { expectedFinding, suspect } from './expect.js';
import { statusOfLargeRequest } from './observe/large-request.js';

/**
 * Fault: a proxy in front of one node still has a low body size limit, which was raised on the others. The proof sends a request just
 * below the limit that the cluster file declares, and expects 413 from the proxy but not on the node's own port.
 */
export const nodeLimitsRequestSize = defineFault({
  id: 'node-limits-request-size',
  title: 'a proxy in front of one node refuses large requests that the other nodes accept',
  released: true,
  at: 'node',
  // With only 1 node, this would look like a fault of the whole cluster.
  targets: ({ nodes }) => (nodes.length < 2 ? [] : nodes.map(({ id }) => id)),
  ranges: { kilobytes: [20, 1600] },
  standing: ({ lab, place: target, drawn }) =>
    addNodeProxy(lab, target, { kind: 'small', maxBytes: Math.round(1000 * drawn('kilobytes')) }),
  undo: ({ lab, place: target }, edge) => removeNodeProxy(lab, target, edge),
  async prove({ lab, place: target }) {
    const { own, url } = lab.node(target);
    const bytes = MAX_BODY_BYTES - 1000;
    const [proxiedStatus, directStatus] = [
      await statusOfLargeRequest(lab, url, bytes),
      await statusOfLargeRequest(lab, `http://${own.host}:${own.port}`, bytes),
    ];
    return {
      inForce: proxiedStatus === 413 && directStatus !== 413,
      seen: `a request of ${bytes} bytes gets ${proxiedStatus} on the clients' port and ${directStatus} on its own`,
    };
  },
  expect: (spec, target) => expectedFinding(null, 'node', 'infrastructure', suspect.node(spec, target)),
});
