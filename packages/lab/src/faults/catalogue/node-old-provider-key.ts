import {
  clearProviderCooldown,
  defineFault,
  deleteProviderLocks,
  expectedFinding,
  needs,
  providerOf,
  REVOKED_API_KEY,
  sendUniqueChat,
  splitNodeProviderTarget,
  summarizeReply,
  suspect,
  symptoms,
} from '../toolkit.js';

/** The dashboard saves a provider's new key only on the node that takes the click. The others keep the key that was revoked. */
export const nodeOldProviderKey = defineFault({
  id: 'node-old-provider-key',
  title: 'a node calls a provider with a key that was revoked',
  similarToFault: 'node-cannot-reach-provider',
  worksOnRealNodes: true,
  targetKind: 'node/provider',
  requires: [needs.workingTargetProvider],
  nodesToRestart: (_labSpec, target) => [splitNodeProviderTarget(target).node],
  editNodeConfig(config, { target }) {
    const { provider } = splitNodeProviderTarget(target);
    const configured = config.providers[provider];
    if (configured === undefined) return config;
    return { ...config, providers: { ...config.providers, [provider]: { ...configured, api_key: REVOKED_API_KEY } } };
  },
  async revert({ lab, target }) {
    const { node, provider } = splitNodeProviderTarget(target);
    await clearProviderCooldown(lab, provider);
    await deleteProviderLocks(lab.node(node));
  },
  async proveActive({ lab, target }) {
    const { node, provider } = splitNodeProviderTarget(target);
    const response = await sendUniqueChat(lab, lab.node(node), { model: `${provider}/${providerOf(lab.spec, provider).model}` });
    const isLocked = response.status === 424;
    const isActive = isLocked || (response.status !== 200 && response.text.includes('401'));
    // This clears the failure that the node has just counted against the provider, or its lock.
    if (isLocked) await deleteProviderLocks(lab.node(node));
    if (isActive) await lab.node(node).restart();
    return { isActive, observed: `a chat over ${provider} gets ${summarizeReply(response)} from ${node}` };
  },
  expectedDiagnosis(labSpec, target) {
    const { node, provider } = splitNodeProviderTarget(target);
    return expectedFinding({
      symptom: symptoms.everyOtherRequestFails,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, node), suspect.provider(provider)],
    });
  },
});
