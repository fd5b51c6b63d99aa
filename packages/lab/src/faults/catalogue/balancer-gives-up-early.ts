import {
  addBalancerProxy,
  defaultLabProvider,
  defineFault,
  expectedFinding,
  needs,
  removeBalancerProxy,
  restoreProvider,
  sendUniqueChat,
  setProviderBehaviour,
  suspect,
  symptoms,
} from '../toolkit.js';

/**
 * The provider's response time. It exceeds the proxy's longest timeout (`limitMs` below), but is well within the allowed latency of a chat.
 */
const COMPLETION_MS = 900;

export const balancerGivesUpEarly = defineFault({
  id: 'balancer-gives-up-early',
  title: 'the balancer times out before nodes have responded',
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.workingProvider],
  randomParameters: { limitMs: { min: 150, max: 700 } },
  injectBeforeNodesStart: ({ lab, parameter }) => addBalancerProxy(lab, { kind: 'give-up', afterMs: parameter('limitMs') }),
  async injectAfterNodesStart({ lab }) {
    await setProviderBehaviour(lab, defaultLabProvider(lab).id, { kind: 'slow', ms: COMPLETION_MS });
  },
  async revert({ lab }, proxy) {
    await restoreProvider(lab, defaultLabProvider(lab).id);
    await removeBalancerProxy(lab, proxy);
  },
  async proveActive({ lab }, proxy) {
    const withProxy = await sendUniqueChat(lab, { url: proxy?.url ?? lab.balancer.url });
    const withoutProxy = await sendUniqueChat(lab, lab.balancer);
    return {
      isActive: withProxy.status === 504 && withoutProxy.status === 200,
      observed: `a chat over ${defaultLabProvider(lab).id} gets ${withProxy.status}, and ${withoutProxy.status} without that proxy`,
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
