import { startBusyFront } from '../net/busy-front.js';
import type { ListeningServer } from '../net/http-server.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { replyWithin } from './observe/reply.js';

const TIMEOUT_MS = 5000;

/**
 * Fault: a node serves only a few concurrent requests and returns 503 beyond that. The lab redirects the node's incoming links (`wires`)
 * to a limiting proxy (`front`). The proof shows that some requests of a burst are rejected while a single request succeeds.
 */
export const nodeLimitsConcurrency = defineFault<ListeningServer>({
  id: 'node-limits-concurrency',
  title: 'a node returns 503 beyond a few requests at once',
  released: true,
  at: 'node',
  // The limit is rounded down to 1, 2 or 3, because the checker sends 4 concurrent requests.
  ranges: { limit: [1, 4] },
  async standing({ lab, place: target, drawn }) {
    const node = lab.node(target);
    const front = await startBusyFront(node.own, Math.min(3, Math.floor(drawn('limit'))));
    lab.internals.warden.onRelease(() => void front.close());
    for (const wire of [node.wires.client, node.wires.balancer]) wire.retarget({ host: '127.0.0.1', port: front.port });
    return front;
  },
  async undo({ lab, place: target }, front) {
    const node = lab.node(target);
    for (const wire of [node.wires.client, node.wires.balancer]) wire.retarget(node.own);
    await front?.close();
  },
  async prove({ lab, place: target }) {
    const { url } = lab.node(target);
    const burstReplies = await Promise.all(Array.from({ length: 24 }, () => replyWithin(`${url}/api/models`, TIMEOUT_MS)));
    const singleReply = await replyWithin(`${url}/`, TIMEOUT_MS);
    const rejected = burstReplies.filter((reply) => reply?.status === 503).length;
    return {
      inForce: rejected > 0 && singleReply?.status === 200,
      seen: `${rejected} of ${burstReplies.length} requests at once get 503, one alone gets ${singleReply?.status ?? 'nothing'}`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.everyOtherRequestFails, 'node', 'infrastructure', suspect.node(spec, target)),
});
