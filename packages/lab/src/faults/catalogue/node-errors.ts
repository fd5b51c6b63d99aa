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

export const nodeErrors = defineFault({
  id: 'node-errors',
  title: 'a node returns 500 to every chat, and 200 to health',
  worksOnRealNodes: false,
  targetKind: 'node',
  requires: [needs.workingProvider],
  nodesToRestart: onlyTargetNode,
  editNodeConfig: (config) => ({ ...config, quirks: [...config.quirks, 'chat-errors'] }),
  async proveActive({ lab, target }) {
    const provider = defaultLabProvider(lab).id;
    const callsBefore = await countProviderCalls(lab, provider);
    const response = await sendUniqueChat(lab, lab.node(target));
    const providerCalls = (await countProviderCalls(lab, provider)) - callsBefore;
    const isUnhandledException = response.status === 500 && response.text === 'Internal Server Error';
    return {
      isActive: isUnhandledException && providerCalls === 0,
      observed: `a chat gets ${summarizeReply(response)}; ${providerCalls} requests reached the provider`,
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
