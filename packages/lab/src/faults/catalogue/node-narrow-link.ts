import { allNodesIfAtLeast, defineFault, expectedWarning, nodeUrls, statusOfLargeRequest, suspect } from '../toolkit.js';

/** This many bytes take more than 1 s through a throttled proxy, and a few milliseconds otherwise. */
const PAYLOAD_BYTES = 30_000;
/** The proof requires the throttled request to take at least this much longer than the direct one. */
const MIN_EXTRA_MS = 500;

/** A node has very little bandwidth, as with a shaped link, a full VPN or a wrong duplex setting. */
export const nodeNarrowLink = defineFault({
  id: 'node-narrow-link',
  title: 'a node sends only a few thousand bytes a second',
  worksOnRealNodes: true,
  targetKind: 'node',
  // The diagnosis needs a second node to compare the speed with.
  possibleTargets: allNodesIfAtLeast(2),
  randomParameters: { bytesPerSecond: { min: 5_000, max: 20_000, integer: true } },
  async injectAfterNodesStart({ lab, target, parameter }) {
    const { wires } = lab.node(target);
    wires.client.throttle(Math.round(parameter('bytesPerSecond')));
    wires.balancer.throttle(Math.round(parameter('bytesPerSecond')));
  },
  async revert({ lab, target }) {
    const { wires } = lab.node(target);
    await Promise.all([wires.client.revert(), wires.balancer.revert()]);
  },
  async proveActive({ lab, target }) {
    const { proxiedUrl, directUrl } = nodeUrls(lab.node(target));
    const timeLargeRequest = async (base: string): Promise<number> => {
      const startMs = performance.now();
      await statusOfLargeRequest(lab, base, PAYLOAD_BYTES);
      return Math.round(performance.now() - startMs);
    };
    const proxiedMs = await timeLargeRequest(proxiedUrl);
    const directMs = await timeLargeRequest(directUrl);
    return {
      isActive: proxiedMs - directMs >= MIN_EXTRA_MS,
      observed: `a request of ${PAYLOAD_BYTES} bytes takes ${proxiedMs} ms on the clients' port and ${directMs} ms on its own`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedWarning({ faultyLayer: 'node', fixCategory: 'infrastructure', suspects: [suspect.node(labSpec, target)] }),
});
