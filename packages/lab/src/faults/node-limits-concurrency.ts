import { startBusyFront } from '../net/busy-front.js';
import type { ListeningServer } from '../net/http-server.js';
import { defineFault } from './define-fault.js';
import { expected, suspect, symptoms } from './expect.js';
import { replyWithin } from './observe/reply.js';

const TIMEOUT_MS = 5000;

/** A node serves a few requests at once and rejects the others. */
export const nodeLimitsConcurrency = defineFault<ListeningServer>({
  id: 'node-limits-concurrency',
  title: 'a node returns 503 beyond a few requests at once',
  released: true,
  at: 'node',
  /* The checker sends four at once; whole numbers below that. */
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
    const together = await Promise.all(Array.from({ length: 24 }, () => replyWithin(`${url}/api/models`, TIMEOUT_MS)));
    const alone = await replyWithin(`${url}/`, TIMEOUT_MS);
    const rejected = together.filter((reply) => reply?.status === 503).length;
    return {
      inForce: rejected > 0 && alone?.status === 200,
      seen: `${rejected} of ${together.length} requests at once get 503, one alone gets ${alone?.status ?? 'nothing'}`,
    };
  },
  expect: (spec, target) => expected(symptoms.everyOther, 'node', 'infrastructure', suspect.node(spec, target)),
});
