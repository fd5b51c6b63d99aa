import type { FindingDefinition } from '../definition.js';

export const providerSlow = {
  id: 'provider-slow',
  title: 'Provider {suspect} responds too slowly on every node',
  likely: [
    { cause: 'The provider or its model is slow', check: 'check whether a request to its endpoint is as slow from another network' },
    { cause: "The nodes' outbound proxy or DNS delays these calls", check: "check whether it is slow from a node's machine only" },
  ],
  severity: 'error',
  layer: 'provider',
  symptom: null,
  fix: 'route-policy',
  firstCheck: "Time one direct request to the provider's endpoint; give its rotations a faster first member.",
} as const satisfies FindingDefinition;

export const providerTooExpensive = {
  id: 'provider-too-expensive',
  title: 'Provider {suspect} costs more than the routes allow',
  severity: 'error',
  layer: 'provider',
  symptom: null,
  fix: 'route-policy',
  firstCheck: "Compare the usage in one response with the route's limit; choose a cheaper model.",
} as const satisfies FindingDefinition;
