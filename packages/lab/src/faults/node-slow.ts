import { defineFault } from './define-fault.js';
import { expected, suspect } from './expect.js';
import { replyWithin } from './observe/reply.js';
import { slowMs } from './slowness.js';

/** Its own port responds sooner than the clients' by so much at least. A busy machine is late with both. */
const EXTRA_MS = 1500;
const TIMEOUT_MS = 30_000;

/** Milliseconds until `GET /` gets status 200; undefined: it does not. */
async function msOf(url: string): Promise<number | undefined> {
  const from = performance.now();
  const reply = await replyWithin(`${url}/`, TIMEOUT_MS);
  return reply?.status === 200 ? Math.round(performance.now() - from) : undefined;
}

/** Everything a node answers arrives late, for clients and for the balancer. */
export const nodeSlow = defineFault({
  id: 'node-slow',
  title: 'a node exceeds the latency limits of the routes',
  released: true,
  at: 'node',
  waits: true,
  async started({ lab, place: target }) {
    const { client, balancer } = lab.node(target).wires;
    client.delay(slowMs(lab.spec));
    balancer.delay(slowMs(lab.spec));
  },
  async undo({ lab, place: target }) {
    const { client, balancer } = lab.node(target).wires;
    await Promise.all([client.revert(), balancer.revert()]);
  },
  async prove({ lab, place: target }) {
    const { own, url } = lab.node(target);
    const [near, far] = [await msOf(`http://${own.host}:${own.port}`), await msOf(url)];
    const inWords = (ms: number | undefined): string => (ms === undefined ? 'no response' : `${ms} ms`);
    return {
      inForce: near !== undefined && far !== undefined && far - near >= EXTRA_MS,
      seen: `GET / takes ${inWords(near)} on its own port and ${inWords(far)} on the clients' port`,
    };
  },
  expect: (spec, target) => expected(null, 'node', 'infrastructure', suspect.node(spec, target)),
});
