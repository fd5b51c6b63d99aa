import { addBalancerProxy, defineFault, expectedFinding, isStreamComplete, needs, removeBalancerProxy, suspect } from '../toolkit.js';

export const balancerCutsStreams = defineFault({
  id: 'balancer-cuts-streams',
  title: 'the balancer ends streams before they are complete',
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.streams],
  randomParameters: { bytes: { min: 100, max: 500, integer: true } },
  injectBeforeNodesStart: ({ lab, parameter }) => addBalancerProxy(lab, { kind: 'cut', afterBytes: Math.round(parameter('bytes')) }),
  revert: ({ lab }, proxy) => removeBalancerProxy(lab, proxy),
  async proveActive({ lab }, proxy) {
    const isCompleteWithProxy = await isStreamComplete(lab, proxy?.url ?? lab.balancer.url);
    const isCompleteWithoutProxy = await isStreamComplete(lab, lab.balancer.url);
    return {
      isActive: !isCompleteWithProxy && isCompleteWithoutProxy,
      observed: `a stream is ${isCompleteWithProxy ? 'complete' : 'truncated'}, and ${isCompleteWithoutProxy ? 'complete' : 'truncated'} without that proxy`,
    };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'balancer', fixCategory: 'infrastructure', suspects: [suspect.balancer] }),
});
