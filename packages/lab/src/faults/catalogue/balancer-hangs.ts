import { defineFault, expectedFinding, removeBalancerMiddleware, replyWithin, setBalancerMiddleware, suspect } from '../toolkit.js';

const TIMEOUT_MS = 1000;

/** By returning true, a middleware tells the balancer not to forward the request. */
const swallowRequest = (): boolean => true;

export const balancerHangs = defineFault({
  id: 'balancer-hangs',
  title: 'the balancer accepts requests and never responds',
  worksOnRealNodes: true,
  slowToDiagnose: true,
  requiresLabEngine: 'native',
  targetKind: 'none',
  injectAfterNodesStart: async ({ lab }) => setBalancerMiddleware(lab, swallowRequest),
  revert: async ({ lab }) => removeBalancerMiddleware(lab),
  async proveActive({ lab }) {
    const balancerReply = await replyWithin(`${lab.balancer.url}/`, TIMEOUT_MS);
    const directReplies = await Promise.all(lab.nodes.map(({ url }) => replyWithin(`${url}/`, TIMEOUT_MS)));
    return {
      isActive: balancerReply === undefined && directReplies.every((reply) => reply?.status === 200),
      observed: `through the balancer GET / gets ${balancerReply?.status ?? 'no response'}, directly ${directReplies.map((reply) => reply?.status ?? 'none').join(', ')}`,
    };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'balancer', fixCategory: 'infrastructure', suspects: [suspect.balancer] }),
});
