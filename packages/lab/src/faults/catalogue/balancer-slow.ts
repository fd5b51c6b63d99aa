import { addBalancerProxy, defineFault, expectedFinding, PROVABLE_DELAYS, proveDelay, removeBalancerProxy, suspect } from '../toolkit.js';

export const balancerSlow = defineFault({
  id: 'balancer-slow',
  title: 'the balancer delays every request',
  worksOnRealNodes: true,
  slowToDiagnose: true,
  targetKind: 'none',
  randomParameters: { delayMs: { min: 1100, max: 4400 } },
  allowedParameters: () => ({ delayMs: PROVABLE_DELAYS }),
  injectBeforeNodesStart: ({ lab, parameter }) => addBalancerProxy(lab, { kind: 'delay', ms: parameter('delayMs') }),
  revert: ({ lab }, proxy) => removeBalancerProxy(lab, proxy),
  proveActive: ({ lab, parameter }, proxy) => proveDelay(proxy?.url ?? lab.balancer.url, lab.balancer.url, parameter('delayMs')),
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'balancer', fixCategory: 'infrastructure', suspects: [suspect.balancer] }),
});
