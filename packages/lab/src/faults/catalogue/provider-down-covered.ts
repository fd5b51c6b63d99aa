import { defineRefusingProviderFault, expectedFinding, type Requirement, sparesFor, withoutSelectionModelsOn } from '../toolkit.js';

const hasSpares: Requirement = (labSpec, provider) => {
  const advice = `choose another provider, or use outage-provider:${provider}`;
  const rotations = labSpec.rotations.filter(({ members }) => members.some((member) => member.provider === provider));
  const uncovered = rotations.filter((rotation) => sparesFor(labSpec, rotation, provider).length === 0);
  if (rotations.length === 0) return { why: `no rotation has ${provider} as a member`, advice };
  // Tests that `reproduce` wrote use this fault for a recorded provider of which only some rotations have a spare.
  const isCovered = labSpec.config === undefined ? uncovered.length < rotations.length : uncovered.length === 0;
  return isCovered
    ? undefined
    : { why: `the rotation ${uncovered[0]?.id} has no working member on another server than ${provider}`, advice };
};

export const providerDownCovered = defineRefusingProviderFault({
  id: 'provider-down-covered',
  title: 'a provider refuses connections, and every rotation over it has another member',
  requires: [hasSpares],
  // A selector model has no fallback, so the selector models are moved off the failing provider.
  editNodeConfig: (config, { target }) => withoutSelectionModelsOn(config, target),
  expectedNodesWithFallback: (nodeCount) => nodeCount,
  // A finding is expected despite the fallbacks, because the lab also has a route that calls the provider directly.
  expectedDiagnosis: (provider) => expectedFinding({ faultyLayer: 'provider', fixCategory: 'route-policy', suspects: [provider] }),
});
