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
} from '../toolkit.js';

const HEADER = 'access-control-allow-origin';

/** Like nginx's `add_header`, this keeps the node's header too. */
const addCorsHeader: BalancerMiddleware = (request, response, forwardToNode) => {
  if (request.headers.origin === undefined) return false;
  bufferRequest(request)
    .then(forwardToNode)
    .then((reply) => pipeline(reply, response.writeHead(reply.statusCode ?? 502, [...reply.rawHeaders, HEADER, '*'])))
    .catch((error: Error) => response.destroy(error));
  return true;
};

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
