import { addBalancerProxy, defineFault, expectedFinding, removeBalancerProxy, send, suspect, symptoms } from '../toolkit.js';

/** The proof sends this many concurrent requests, which exceeds the maximum of `burst` below. */
const REQUESTS = 24;

async function countRejectedInBurst(url: string): Promise<number> {
  const replies = await Promise.all(Array.from({ length: REQUESTS }, () => send(`${url}/`)));
  return replies.filter(({ status }) => status === 429).length;
}

export const balancerRateLimits = defineFault({
  id: 'balancer-rate-limits',
  title: 'the edge limits how often clients may send requests',
  worksOnRealNodes: true,
  targetKind: 'none',
  randomParameters: { burst: { min: 2, max: 8, integer: true }, perSecond: { min: 0.5, max: 4 } },
  injectBeforeNodesStart: ({ lab, parameter }) =>
    addBalancerProxy(lab, { kind: 'limit', burst: Math.round(parameter('burst')), perSecond: parameter('perSecond'), status: 429 }),
  revert: ({ lab }, proxy) => removeBalancerProxy(lab, proxy),
  async proveActive({ lab }, proxy) {
    const rejectedWithProxy = await countRejectedInBurst(proxy?.url ?? lab.balancer.url);
    const rejectedWithoutProxy = await countRejectedInBurst(lab.balancer.url);
    return {
      isActive: rejectedWithProxy > 0 && rejectedWithoutProxy === 0,
      observed: `of ${REQUESTS} requests in parallel, ${rejectedWithProxy} get 429 at the edge, ${rejectedWithoutProxy} at the balancer behind it`,
    };
  },
  // The limit is not a defect of the cluster. The test harness must send its requests more slowly, so the fix category is `harness`.
  expectedDiagnosis: () =>
    expectedFinding({
      symptom: symptoms.everyOtherRequestFails,
      faultyLayer: 'balancer',
      fixCategory: 'harness',
      suspects: [suspect.balancer],
    }),
});
