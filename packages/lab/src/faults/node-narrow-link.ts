import { defineFault } from './define-fault.js';
import { expectedWarning, suspect } from './expect.js';
import { statusOfLargeRequest } from './observe/large-request.js';

/** This many bytes take more than 1 s on the throttled link, and a few milliseconds otherwise. */
const PAYLOAD_BYTES = 30_000;

/**
 * Fault: a node has very little bandwidth, as with a shaped link, a full VPN or a wrong duplex setting. The lab throttles the TCP proxies
 * (`wires`) through which clients and the balancer reach it. The proof times a large request there and on the node's own port.
 */
export const nodeNarrowLink = defineFault({
  id: 'node-narrow-link',
  title: 'a node sends only a few thousand bytes a second',
  released: true,
  at: 'node',
  // The diagnosis needs a second node to compare the speed with.
  targets: ({ nodes }) => (nodes.length < 2 ? [] : nodes.map(({ id }) => id)),
  ranges: { bytesPerSecond: [5_000, 20_000] },
  async started({ lab, place: target, drawn }) {
    const { client, balancer } = lab.node(target).wires;
    client.throttle(Math.round(drawn('bytesPerSecond')));
    balancer.throttle(Math.round(drawn('bytesPerSecond')));
  },
  async undo({ lab, place: target }) {
    const { client, balancer } = lab.node(target).wires;
    await Promise.all([client.revert(), balancer.revert()]);
  },
  async prove({ lab, place: target }) {
    const { own, url } = lab.node(target);
    const timeLargeRequest = async (base: string): Promise<number> => {
      const startMs = performance.now();
      await statusOfLargeRequest(lab, base, PAYLOAD_BYTES);
      return Math.round(performance.now() - startMs);
    };
    const [proxiedMs, directMs] = [await timeLargeRequest(url), await timeLargeRequest(`http://${own.host}:${own.port}`)];
    return {
      inForce: proxiedMs - directMs >= 500,
      seen: `a request of ${PAYLOAD_BYTES} bytes takes ${proxiedMs} ms on the clients' port and ${directMs} ms on its own`,
    };
  },
  expect: (spec, target) => expectedWarning(null, 'node', 'infrastructure', suspect.node(spec, target)),
});
