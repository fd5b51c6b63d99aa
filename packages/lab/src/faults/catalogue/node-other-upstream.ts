import {
  countProviderCalls,
  defaultLabProvider,
  defineFault,
  expectedFinding,
  type LabSpec,
  need,
  needs,
  onlyTargetNode,
  rankedProviders,
  type SpecProvider,
  sendUniqueChat,
  summarizeReply,
  suspect,
  symptoms,
} from '../toolkit.js';

/** Returns a provider on another server than the lab's default provider, if possible of the same type. */
function findSubstitute(labSpec: LabSpec): SpecProvider | undefined {
  const [usual] = rankedProviders(labSpec);
  const others = labSpec.providers.filter(({ host }) => host !== usual?.host);
  return others.find(({ type }) => type === usual?.type) ?? others[0];
}

const secondServer = need((labSpec) => findSubstitute(labSpec) !== undefined, {
  why: 'all providers of the lab are on one server, so there is no other to call',
  advice: 'add a provider with another endpoint to providers.json',
});

export const nodeOtherUpstream = defineFault({
  id: 'node-other-upstream',
  title: 'a node calls another endpoint for a provider of the same id',
  worksOnRealNodes: true,
  targetKind: 'node',
  requires: [needs.workingProvider, secondServer],
  nodesToRestart: onlyTargetNode,
  editNodeConfig(config, { lab }) {
    const { id } = defaultLabProvider(lab);
    const configured = config.providers[id];
    const substitute = findSubstitute(lab.spec);
    if (configured === undefined || substitute === undefined) return config;
    // The path stays, because it depends on the type. Each fake provider speaks every protocol.
    const endpoint = configured.endpoint.replace(new URL(configured.endpoint).host, substitute.host);
    return { ...config, providers: { ...config.providers, [id]: { ...configured, endpoint } } };
  },
  async proveActive({ lab, target }) {
    const usualProvider = defaultLabProvider(lab).id;
    const otherProvider = findSubstitute(lab.spec)?.id ?? usualProvider;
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
