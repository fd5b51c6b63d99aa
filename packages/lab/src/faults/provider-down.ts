import { defineRefusingProviderFault, expectedFinding, withoutFallbackFor } from './toolkit.js';

/**
 * Fault: a provider refuses connections, and is the only member of each rotation (a weighted group of providers) that contains it. The
 * proof expects a closed port, and a fallback on no node.
 */
export const providerDown = defineRefusingProviderFault({
  id: 'provider-down',
  title: 'a provider refuses connections, and routes depend on it alone',
  editNodeConfig: (config, { target }) => withoutFallbackFor(config, target),
  expectedNodesWithFallback: () => 0,
  expectedDiagnosis: (provider) => expectedFinding({ faultyLayer: 'provider', fixCategory: 'route-policy', suspects: [provider] }),
});
