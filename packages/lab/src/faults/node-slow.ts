import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { replyWithin } from './observe/reply.js';
import { delayAboveLatencyLimitMs } from './slowness.js';

/** The proof requires this difference between the two ports. Comparing them cancels out a busy machine. */
const MIN_EXTRA_LATENCY_MS = 1500;
const TIMEOUT_MS = 30_000;

/** Returns how many milliseconds `GET /` takes, or undefined if it does not get 200. */
async function timeRootRequest(url: string): Promise<number | undefined> {
  const startMs = performance.now();
  const reply = await replyWithin(`${url}/`, TIMEOUT_MS);
  return reply?.status === 200 ? Math.round(performance.now() - startMs) : undefined;
}

/**
 * Fault: one node exceeds the latency limits of the routes. The lab adds a delay to the TCP proxies (`wires`) through which clients and
 * the balancer reach it. The proof times `GET /` there and on the node's own port.
 */
export const nodeSlow = defineFault({
  id: 'node-slow',
  title: 'a node exceeds the latency limits of the routes',
  released: true,
  at: 'node',
  waits: true,
  async started({ lab, place: target }) {
    const { client, balancer } = lab.node(target).wires;
    client.delay(delayAboveLatencyLimitMs(lab.spec));
    balancer.delay(delayAboveLatencyLimitMs(lab.spec));
  },
  async undo({ lab, place: target }) {
    const { client, balancer } = lab.node(target).wires;
    await Promise.all([client.revert(), balancer.revert()]);
  },
  async prove({ lab, place: target }) {
    const { own, url } = lab.node(target);
    const [directMs, proxiedMs] = [await timeRootRequest(`http://${own.host}:${own.port}`), await timeRootRequest(url)];
    const formatMs = (ms: number | undefined): string => (ms === undefined ? 'no response' : `${ms} ms`);
    return {
      inForce: directMs !== undefined && proxiedMs !== undefined && proxiedMs - directMs >= MIN_EXTRA_LATENCY_MS,
      seen: `GET / takes ${formatMs(directMs)} on its own port and ${formatMs(proxiedMs)} on the clients' port`,
    };
  },
  expect: (spec, target) => expectedFinding(null, 'node', 'infrastructure', suspect.node(spec, target)),
});
