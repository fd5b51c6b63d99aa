import { addBalancerProxy, defineFault, expectedFinding, removeBalancerProxy, send, suspect, symptoms } from '../toolkit.js';

/** The proof sends this many requests. At the lowest share, 1 proof in 170 sees no failure, and all 3 attempts 1 in 5 million. */
const REQUESTS = 100;

async function countBadGateways(url: string): Promise<number> {
  let failures = 0;
  for (let sent = 0; sent < REQUESTS; sent += 1) {
    const { status } = await send(`${url}/`);
    if (status === 502) failures += 1;
  }
  return failures;
}

export const balancerFailsSometimes = defineFault({
  id: 'balancer-fails-sometimes',
  title: 'the balancer returns 502 for a share of all requests',
  worksOnRealNodes: true,
  targetKind: 'none',
  randomParameters: { share: { min: 0.12, max: 0.6 } },
  allowedParameters: () => ({ share: { min: 0.05, max: 1 } }),
  injectBeforeNodesStart: ({ lab, parameter }) => addBalancerProxy(lab, { kind: 'fail', share: parameter('share') }),
  revert: ({ lab }, proxy) => removeBalancerProxy(lab, proxy),
  async proveActive({ lab }, proxy) {
    const failures = await countBadGateways(proxy?.url ?? lab.balancer.url);
    const failuresWithoutProxy = await countBadGateways(lab.balancer.url);
    return {
      isActive: failures > 0 && failuresWithoutProxy === 0,
      observed: `${failures} of ${REQUESTS} requests get 502, and ${failuresWithoutProxy} without that proxy`,
    };
  },
  expectedDiagnosis: () =>
    expectedFinding({
      symptom: symptoms.everyOtherRequestFails,
      faultyLayer: 'balancer',
      fixCategory: 'infrastructure',
      suspects: [suspect.balancer],
    }),
});
