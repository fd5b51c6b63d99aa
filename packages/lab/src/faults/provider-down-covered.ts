import { defineRefusingProviderFault, expectedFinding, withoutSelectionModelsOn } from './toolkit.js';

export const providerDownCovered = defineRefusingProviderFault({
  id: 'provider-down-covered',
  title: 'a provider refuses connections, and every rotation over it has another member',
  // A selector model has no fallback, so the selector models are moved off the failing provider.
  editNodeConfig: (config, { target }) => withoutSelectionModelsOn(config, target),
  expectedNodesWithFallback: (nodeCount) => nodeCount,
  // A finding is expected despite the fallbacks, because the lab also has a route that calls the provider directly.
  expectedDiagnosis: (provider) => expectedFinding({ faultyLayer: 'provider', fixCategory: 'route-policy', suspects: [provider] }),
});
