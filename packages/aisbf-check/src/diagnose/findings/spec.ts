import type { FindingDefinition } from './definition.js';

const droppedForOllama = <const Part extends string>(part: Part) =>
  ({
    firstCheck: `Nodes drop ${part} for the provider type ollama. Give {answerers} an OpenAI-compatible type and endpoint, or change the members of the route.`,
  }) as const;

const RELEASE_LIMITS = { tools: droppedForOllama('tools'), images: droppedForOllama('images') } as const;

export const specFails = {
  id: 'spec-fails',
  title: { one: 'Spec "{name}" fails', several: 'Several specs fail with the same server error' },
  severity: 'error',
  layer: null,
  symptom: null,
  fix: null,
  adviceFits: [],
  isStockAdvice: true,
  firstCheck: 'Compare the received response with that line of the spec. Either may be wrong.',
  variants: {
    ...RELEASE_LIMITS,
    'dropped-field': {
      title: { one: 'Nodes drop {fields}, so spec "{name}" fails', several: 'Nodes drop {fields}, so several specs fail' },
      layer: 'node',
      firstCheck:
        'No node of this release forwards {fields}, so changing the provider or route will not help. Get the same result through the prompt or a tool, or have the application call the provider itself.',
    },
    varies: {
      title: { one: 'Spec "{name}" fails intermittently', several: 'Several specs fail intermittently' },
      firstCheck:
        'Compare a failing response with a passing one. If the application can accept both, loosen the expectation or set `passes: 2 of 3`.',
    },
    'not-compared': {
      firstCheck:
        'Compare the route on {nodes} with the other nodes. The failure may be chance: this run could not repeat the spec often enough within its limits.',
    },
  },
} as const satisfies FindingDefinition;

export const specUnclear = {
  id: 'spec-unclear',
  title: '{place} may not test what you meant',
  severity: 'warning',
  layer: null,
  symptom: null,
  fix: null,
  firstCheck: 'Correct that line of the spec, or make its intent explicit.',
  variants: {
    'call-ids': {
      title: '{place} got tool calls without unique ids',
      firstCheck:
        'Send the request to the provider itself. If its ids are also empty or duplicated, update that server or use another model.',
    },
  },
} as const satisfies FindingDefinition;

/** The failures can be traced to components, the {suspects}. The placeholder {specsFail} begins the title and says which specs fail. */
export const specFailsOnComponent = {
  id: 'spec-fails-on-component',
  title: '{specsFail} on {suspects}',
  severity: 'error',
  layer: 'node',
  symptom: null,
  fix: 'infrastructure',
  adviceFits: [],
  firstCheck: 'Compare the configuration, release and database of {suspects} with a node on which the spec passes.',
  variants: {
    ...RELEASE_LIMITS,
    cache: {
      title: '{specsFail} with a cached response',
      layer: 'cache',
      symptom: 'stale-or-cross-environment-cache',
      fix: null,
      firstCheck:
        'Find the cache whose key ignores how the two requests differ. If the spec still fails with `response_cache` switched off in aisbf.json, it is a proxy or the provider.',
    },
    'cache-key': {
      firstCheck:
        "The key of the nodes' response cache holds only the text of messages, and ignores images. Switch `response_cache` off in aisbf.json, or name each image in the text.",
    },
    'balancer-cache': {
      title: "{specsFail} with the balancer's cache",
      layer: 'balancer',
      symptom: 'stale-or-cross-environment-cache',
      firstCheck:
        'Switch caching off for chats in the balancer, and in any gateway or CDN at its address. The nodes give each request its own response.',
    },
    differently: {
      title: '{specsFail} differently on {suspects}',
      firstCheck: 'Compare the configuration, release and database of {suspects} with a node that accepts the request.',
    },
    completions: {
      firstCheck: 'Compare the route on {suspects}, and any proxy between there and its providers, with a node on which the spec passes.',
    },
    // The spec tests something that varies between runs, so one failure does not prove a fault.
    'may-vary': {
      layer: null,
      fix: null,
      firstCheck: 'Compare the route on {suspects}, and the network path to its providers, with a node on which the spec passes.',
    },
    balancer: {
      title: '{specsFail} through the balancer',
      layer: 'balancer',
      fix: null,
      isStockAdvice: true,
      firstCheck:
        "Send the request through the balancer and to a node, several times. Compare the responses and the balancer's rules for that path.",
    },
    identity: {
      title: '{specsFail} as {suspects}',
      layer: 'auth',
      fix: null,
      firstCheck: 'Compare the role, scope and own configuration of {suspects} with an identity for which the spec passes.',
    },
    provider: {
      title: { one: '{specsFail} with provider {suspects}', several: '{specsFail} with providers {suspects}' },
      layer: 'provider',
      fix: null,
      firstCheck:
        'Send the request to the endpoint of {suspects} itself. If it fails there too, change the model or the route. If not, the request is altered in transit.',
    },
    'provider-error': {
      title: '{specsFail} with an error from {anySuspect}',
      layer: 'provider',
      fix: null,
      firstCheck: "Look for the error from {anySuspect} in a node's log.",
    },
    'empty-answer': {
      title: '{specsFail}: empty response from {anySuspect}',
      firstCheck:
        'Send the request to the provider itself. If that response is empty too, raise max_tokens, or change the prompt or the model.',
    },
    'no-response': {
      title: '{specsFail}: no response from {suspects}',
      layer: null,
      fix: null,
      firstCheck: 'Check that {suspects} can be reached from this machine, and read the log there.',
    },
  },
} as const satisfies FindingDefinition;
