import { defineRefusingProviderFault, expectedFinding, type Requirement, sparesFor, withoutSelectionModelsOn } from '../toolkit.js';

const hasSparesIn =
  (share: 'some' | 'every'): Requirement =>
  (labSpec, provider) => {
    const advice = `choose another provider, or use outage-provider:${provider}`;
    const rotations = labSpec.rotations.filter(({ members }) => members.some((member) => member.provider === provider));
    if (rotations.length === 0) return { why: `no rotation has ${provider} as a member`, advice };
    return rotations[share]((rotation) => sparesFor(labSpec, rotation, provider).length > 0)
      ? undefined
      : { why: `the rotation ${rotations[0]?.id} has no working member on another server than ${provider}`, advice };
  };

const coveredIn = (share: 'some' | 'every') =>
  defineRefusingProviderFault({
    id: 'provider-down-covered',
    title: 'a provider refuses connections, and a rotation over it has another member',
    requires: [hasSparesIn(share)],
    // A selector model has no fallback, so the selector models are moved off the failing provider.
    editNodeConfig: (config, { target }) => withoutSelectionModelsOn(config, target),
    expectedNodesWithFallback: (nodeCount) => nodeCount,
    // A finding is expected despite the fallbacks, because the lab also has a route that calls the provider directly.
    expectedDiagnosis: (provider) => expectedFinding({ faultyLayer: 'provider', fixCategory: 'route-policy', suspects: [provider] }),
  });

const fault = coveredIn('some');

export const providerDownCovered: typeof fault = {
  ...fault,
  // In a team's files, the default is a provider whose outage fails no rotation, if there is one.
  defaultTarget: (labSpec) => (labSpec.config && coveredIn('every').defaultTarget(labSpec)) ?? fault.defaultTarget(labSpec),
};
