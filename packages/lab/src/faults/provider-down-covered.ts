import { expectedFinding } from './expect.js';
import { defineRefusingProviderFault } from './refusing-provider.js';
import { withoutSelectionsOn } from './setup-edits.js';

/**
 * Fault: a provider refuses connections, but every rotation (a weighted group of providers) that contains it has another member.
 * Autoselects are moved to another provider for their selection. The proof expects a closed port, and a fallback on every node.
 */
export const providerDownCovered = defineRefusingProviderFault({
  id: 'provider-down-covered',
  title: 'a provider refuses connections, and every rotation over it has another member',
  setup: (setup, { place: target }) => withoutSelectionsOn(setup, target),
  expectedNodesWithFallback: (nodes) => nodes,
  // The lab also declares a direct route to each provider, and that one fails.
  expect: (provider) => expectedFinding(null, 'provider', 'route-policy', provider),
});
