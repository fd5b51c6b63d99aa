import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';

const TIMEOUT_MS = 2000;

/** Sends an invalid chat, which the node echoes in its error. Returns the response's length, or undefined if none arrives. */
async function requestLongResponse(url: string, token: string, bytes: number): Promise<number | undefined> {
  const json = { padding: 'x'.repeat(bytes) };
  const reply = await send(`${url}/api/v1/chat/completions`, { json, token, timeoutMs: TIMEOUT_MS }).catch(() => undefined);
  return reply?.text.length;
}

/**
 * Fault: a hop in front of a node has too small an MTU, so long responses stall. The TCP proxies (`wires`) through which clients and the
 * balancer reach the node simulate this. The proof shows that a long response arrives only on the node's own port, and a short one through
 * the proxy too.
 */
export const nodeLosesLongResponses = defineFault({
  id: 'node-loses-long-responses',
  title: 'long responses of a node never arrive',
  released: true,
  at: 'node',
  ranges: { bytes: [600, 8000] },
  async started({ lab, place: target, drawn }) {
    const { client, balancer } = lab.node(target).wires;
    for (const wire of [client, balancer]) wire.loseLongResponses(Math.round(drawn('bytes')));
  },
  async undo({ lab, place: target }) {
    const { client, balancer } = lab.node(target).wires;
    await Promise.all([client.revert(), balancer.revert()]);
  },
  async prove({ lab, place: target, drawn }) {
    const { own, url } = lab.node(target);
    const limit = Math.round(drawn('bytes'));
    const [token = ''] = lab.node(target).setup.current().aisbf.auth.tokens;
    const directLength = await requestLongResponse(`http://${own.host}:${own.port}`, token, limit);
    const proxiedLength = await requestLongResponse(url, token, limit);
    const shortReply = await send(`${url}/`, { timeoutMs: TIMEOUT_MS }).catch(() => undefined);
    return {
      inForce: directLength !== undefined && proxiedLength === undefined && shortReply?.status === 200,
      seen: `a response of more than ${limit} bytes: ${directLength ?? 'no'} bytes on its own port, ${proxiedLength ?? 'no'} bytes on the clients' port; a short one gets ${shortReply?.status ?? 'nothing'} there`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.everyOtherRequestFails, 'node', 'infrastructure', suspect.node(spec, target)),
});
