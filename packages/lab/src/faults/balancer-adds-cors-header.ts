import { pipeline } from 'node:stream/promises';
import { bufferRequest, type Hop } from '../net/hop.js';
import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { expectedWarning, suspect } from './expect.js';

const HEADER = 'access-control-allow-origin';

/** Adds the header to responses to cross-origin requests. Like nginx's `add_header`, it keeps the node's header too. */
const addCorsHeader: Hop = (request, response, sendOn) => {
  if (request.headers.origin === undefined) return false;
  bufferRequest(request)
    .then(sendOn)
    .then((reply) => pipeline(reply, response.writeHead(reply.statusCode ?? 502, [...reply.rawHeaders, HEADER, '*'])))
    .catch((error: Error) => response.destroy(error));
  return true;
};

/**
 * Fault: the balancer adds a CORS header that the nodes already send. The lab injects it with a request handler in its balancer. The proof
 * sends a cross-origin request and finds the header twice.
 */
export const balancerAddsCorsHeader = defineFault({
  id: 'balancer-adds-cors-header',
  title: 'the balancer adds a second Access-Control-Allow-Origin',
  like: 'balancer-keeps-responses',
  released: true,
  engine: 'native',
  at: 'none',
  started: async ({ lab }) => lab.balancer.interpose(addCorsHeader),
  undo: async ({ lab }) => lab.balancer.interpose(undefined),
  async prove({ lab }) {
    const { headers } = await send(`${lab.balancer.url}/`, { headers: { origin: 'https://lab.example' } });
    return { inForce: Array.isArray(headers[HEADER]), seen: `${HEADER} is ${headers[HEADER]}` };
  },
  expect: () => expectedWarning(null, 'balancer', 'infrastructure', suspect.balancer),
});
