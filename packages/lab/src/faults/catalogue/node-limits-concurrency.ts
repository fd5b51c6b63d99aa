import {
  defineFault,
  directEndpoint,
  expectedFinding,
  type ListeningServer,
  onLabStop,
  replyWithin,
  startConcurrencyLimitProxy,
  suspect,
  symptoms,
} from '../toolkit.js';

const TIMEOUT_MS = 5000;
/** The checker sends 4 concurrent requests, so it would not notice a higher limit. */
const MAX_LIMIT = 3;
const BURST_REQUESTS = 24;

export const nodeLimitsConcurrency = defineFault<ListeningServer>({
  id: 'node-limits-concurrency',
  title: 'a node returns 503 beyond a few requests at once',
  worksOnRealNodes: true,
  targetKind: 'node',
  // A random value is rounded down to 1, 2 or 3.
  randomParameters: { limit: { min: 1, max: 4 } },
  allowedParameters: () => ({ limit: { min: 1, max: MAX_LIMIT, integer: true } }),
  async injectAndReturnState({ lab, target, parameter }) {
    const node = lab.node(target);
    const maxConcurrentRequests = Math.min(MAX_LIMIT, Math.floor(parameter('limit')));
    const limitingProxy = await startConcurrencyLimitProxy(directEndpoint(node), maxConcurrentRequests);
    onLabStop(lab, () => void limitingProxy.close());
    for (const wire of [node.wires.client, node.wires.balancer]) wire.retarget({ host: '127.0.0.1', port: limitingProxy.port });
    return limitingProxy;
  },
  async revert({ lab, target }, limitingProxy) {
    const node = lab.node(target);
    for (const wire of [node.wires.client, node.wires.balancer]) wire.retarget(directEndpoint(node));
    await limitingProxy?.close();
  },
  async proveActive({ lab, target }) {
    const { url } = lab.node(target);
    const burstReplies = await Promise.all(Array.from({ length: BURST_REQUESTS }, () => replyWithin(`${url}/api/models`, TIMEOUT_MS)));
    const singleReply = await replyWithin(`${url}/`, TIMEOUT_MS);
    const rejected = burstReplies.filter((reply) => reply?.status === 503).length;
    return {
      isActive: rejected > 0 && singleReply?.status === 200,
      observed: `${rejected} of ${burstReplies.length} requests at once get 503, one alone gets ${singleReply?.status ?? 'nothing'}`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.everyOtherRequestFails,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
