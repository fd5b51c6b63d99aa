import { pipeline } from 'node:stream/promises';
import {
  type BalancerMiddleware,
  bufferRequest,
  defineFault,
  expectedWarning,
  removeBalancerMiddleware,
  send,
  setBalancerMiddleware,
  suspect,
} from './toolkit.js';

const HEADER = 'access-control-allow-origin';

/**
 * A middleware for the lab's balancer that adds the header to responses to cross-origin requests. Like nginx's `add_header`, it
 * keeps the node's header too. It returns true if it has taken over the request.
 */
const addCorsHeader: BalancerMiddleware = (request, response, forwardToNode) => {
  if (request.headers.origin === undefined) return false;
  bufferRequest(request)
    .then(forwardToNode)
    .then((reply) => pipeline(reply, response.writeHead(reply.statusCode ?? 502, [...reply.rawHeaders, HEADER, '*'])))
    .catch((error: Error) => response.destroy(error));
  return true;
};

/**
 * Fault: the balancer adds a CORS header that the nodes already send. The lab injects it by installing that middleware in its balancer. The
 * proof sends a cross-origin request and finds the header twice.
 */
export const balancerAddsCorsHeader = defineFault({
  id: 'balancer-adds-cors-header',
  title: 'the balancer adds a second Access-Control-Allow-Origin',
  similarToFault: 'balancer-keeps-responses',
  worksOnRealNodes: true,
  requiresLabEngine: 'native',
  targetKind: 'none',
  injectAfterNodesStart: async ({ lab }) => setBalancerMiddleware(lab, addCorsHeader),
  revert: async ({ lab }) => removeBalancerMiddleware(lab),
  async proveActive({ lab }) {
    const { headers } = await send(`${lab.balancer.url}/`, { headers: { origin: 'https://lab.example' } });
    const isHeaderRepeated = Array.isArray(headers[HEADER]);
    return { isActive: isHeaderRepeated, observed: `${HEADER} is ${headers[HEADER]}` };
  },
  expectedDiagnosis: () => expectedWarning({ faultyLayer: 'balancer', fixCategory: 'infrastructure', suspects: [suspect.balancer] }),
});
