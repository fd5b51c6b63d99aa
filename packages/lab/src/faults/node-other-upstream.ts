import {
  countProviderCalls,
  defaultLabProvider,
  defineFault,
  expectedFinding,
  type Lab,
  onlyTargetNode,
  type SpecProvider,
  sendUniqueChat,
  summarizeReply,
  suspect,
  symptoms,
} from './toolkit.js';

/** Returns a second provider of the same type as the lab's default provider, so that it speaks the same protocol. */
function findSubstituteProvider(lab: Lab): SpecProvider {
  const usualProvider = lab.spec.providers.find(({ id }) => id === defaultLabProvider(lab).id);
  const otherProvider = lab.spec.providers.find(({ id, type }) => id !== usualProvider?.id && type === usualProvider?.type);
  if (otherProvider === undefined)
    throw new Error('Failed to find another upstream: the lab has no second provider of that type. Please report this.');
  return otherProvider;
}

export const nodeOtherUpstream = defineFault({
  id: 'node-other-upstream',
  title: 'a node calls another endpoint for a provider of the same id',
  worksOnRealNodes: true,
  targetKind: 'node',
  nodesToRestart: onlyTargetNode,
  editNodeConfig(config, { lab }) {
    const { id } = defaultLabProvider(lab);
    const configured = config.providers[id];
    if (configured === undefined) return config;
    return { ...config, providers: { ...config.providers, [id]: { ...configured, endpoint: findSubstituteProvider(lab).endpoint } } };
  },
  async proveActive({ lab, target }) {
    const usualProvider = defaultLabProvider(lab).id;
    const otherProvider = findSubstituteProvider(lab).id;
    const usualCallsBefore = await countProviderCalls(lab, usualProvider);
    const otherCallsBefore = await countProviderCalls(lab, otherProvider);
    const response = await sendUniqueChat(lab, lab.node(target));
    const usualCalls = (await countProviderCalls(lab, usualProvider)) - usualCallsBefore;
    const otherCalls = (await countProviderCalls(lab, otherProvider)) - otherCallsBefore;
    return {
      isActive: usualCalls === 0 && otherCalls === 1,
      observed: `a chat over ${usualProvider} gets ${summarizeReply(response)}; ${usualCalls} requests reached ${usualProvider}, ${otherCalls} reached ${otherProvider}`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.changeNotVisible,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
