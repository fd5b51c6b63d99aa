import { defineFault, delayAboveLatencyLimitMs, expectedFinding, nodeUrls, replyWithin, suspect } from '../toolkit.js';

/** A request through the delaying proxy must take this much longer than a direct one. Comparing the two cancels out a busy machine. */
const MIN_EXTRA_LATENCY_MS = 1500;
const TIMEOUT_MS = 30_000;

async function timeRootRequest(url: string): Promise<number | undefined> {
  const startMs = performance.now();
  const reply = await replyWithin(`${url}/`, TIMEOUT_MS);
  return reply?.status === 200 ? Math.round(performance.now() - startMs) : undefined;
}

export const nodeSlow = defineFault({
  id: 'node-slow',
  title: 'a node exceeds the latency limits of the routes',
  worksOnRealNodes: true,
  targetKind: 'node',
  slowToDiagnose: true,
  async injectAfterNodesStart({ lab, target }) {
    const { wires } = lab.node(target);
    wires.client.delay(delayAboveLatencyLimitMs(lab.spec));
    wires.balancer.delay(delayAboveLatencyLimitMs(lab.spec));
  },
  async revert({ lab, target }) {
    const { wires } = lab.node(target);
    await Promise.all([wires.client.revert(), wires.balancer.revert()]);
  },
  async proveActive({ lab, target }) {
    const { proxiedUrl, directUrl } = nodeUrls(lab.node(target));
    const directMs = await timeRootRequest(directUrl);
    const proxiedMs = await timeRootRequest(proxiedUrl);
    const formatMs = (ms: number | undefined): string => (ms === undefined ? 'no response' : `${ms} ms`);
    return {
      isActive: directMs !== undefined && proxiedMs !== undefined && proxiedMs - directMs >= MIN_EXTRA_LATENCY_MS,
      observed: `GET / takes ${formatMs(directMs)} on its own port and ${formatMs(proxiedMs)} on the clients' port`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({ faultyLayer: 'node', fixCategory: 'infrastructure', suspects: [suspect.node(labSpec, target)] }),
});
