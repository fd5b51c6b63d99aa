import { defineRefusingProviderFault, expectedFinding, withoutFallbackFor } from '../toolkit.js';

export const providerDown = defineRefusingProviderFault({
  id: 'provider-down',
  title: 'a provider refuses connections, and routes depend on it alone',
  editNodeConfig: (config, { target }) => withoutFallbackFor(config, target),
  expectedNodesWithFallback: () => 0,
  expectedDiagnosis: (provider) => expectedFinding({ faultyLayer: 'provider', fixCategory: 'route-policy', suspects: [provider] }),
});
