import { addBalancerProxy, defineFault, expectedFinding, measureRootLatencyMs, removeBalancerProxy, suspect } from '../toolkit.js';

export const balancerSlow = defineFault({
  id: 'balancer-slow',
  title: 'the balancer delays every request',
  worksOnRealNodes: true,
  slowToDiagnose: true,
  targetKind: 'none',
  randomParameters: { delayMs: { min: 1100, max: 4400 } },
  injectBeforeNodesStart: ({ lab, parameter }) => addBalancerProxy(lab, { kind: 'delay', ms: parameter('delayMs') }),
  revert: ({ lab }, proxy) => removeBalancerProxy(lab, proxy),
  async proveActive({ lab, parameter }, proxy) {
    const msWithoutProxy = await measureRootLatencyMs(lab.balancer.url);
    const msWithProxy = await measureRootLatencyMs(proxy?.url ?? lab.balancer.url);
    return {
      isActive: msWithProxy - msWithoutProxy >= 0.9 * parameter('delayMs'),
      observed: `GET / takes ${msWithProxy} ms, and ${msWithoutProxy} ms without that proxy`,
    };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'balancer', fixCategory: 'infrastructure', suspects: [suspect.balancer] }),
});
