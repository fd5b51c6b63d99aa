import {
  countProviderCalls,
  defaultLabProvider,
  defineFault,
  expectedFinding,
  needs,
  onlyTargetNode,
  sendUniqueChat,
  summarizeReply,
  suspect,
  symptoms,
} from '../toolkit.js';

/** One node has authentication disabled, which is AISBF's default. */
export const nodeAuthOff = defineFault({
  id: 'node-auth-off',
  title: 'authentication is disabled on one node',
  worksOnRealNodes: true,
  targetKind: 'node',
  requires: [needs.authentication, needs.workingProvider],
  nodesToRestart: onlyTargetNode,
  editNodeConfig: (config) => ({ ...config, aisbf: { ...config.aisbf, auth: { ...config.aisbf.auth, enabled: false } } }),
  async proveActive({ lab, target }) {
    const provider = defaultLabProvider(lab).id;
    const callsBefore = await countProviderCalls(lab, provider);
    const response = await sendUniqueChat(lab, lab.node(target), { token: false });
    const providerCalls = (await countProviderCalls(lab, provider)) - callsBefore;
    return {
      isActive: providerCalls === 1,
      observed: `a chat without a token gets ${summarizeReply(response)}; ${providerCalls} requests reached the provider`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.tokenWorksHereNotThere,
      faultyLayer: 'auth',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
