import type { FindingDefinition } from './definition.js';

// Defines the findings for failed specs. A spec is a test that the user wrote: a request and the response that it expects.
// This file holds only their texts and classification. Code elsewhere detects the problem, fills in the {placeholders}, and may pick one of the
// `variants`, which overrides some fields. `firstCheck` is the first step for the user, and `fix` says which kind of change is needed.

export const specFails = {
  id: 'spec-fails',
  title: 'Spec "{name}" fails',
  severity: 'error',
  layer: null,
  symptom: null,
  fix: null,
  firstCheck: 'Compare the received response with that line of the spec. Either may be wrong.',
} as const satisfies FindingDefinition;

export const specUnclear = {
  id: 'spec-unclear',
  title: '{place} may not test what it means to',
  severity: 'warning',
  layer: null,
  symptom: null,
  fix: null,
  firstCheck: 'Correct that line of the spec, or say there what is meant.',
} as const satisfies FindingDefinition;

/** The failures can be traced to components, the {suspects}. The placeholder {specsFail} begins the title and says which specs fail. */
export const specFailsOnComponent = {
  id: 'spec-fails-on-component',
  title: '{specsFail} on {suspects}',
  severity: 'error',
  layer: 'node',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: 'Compare the configuration, release and database of {suspects} with a node on which the spec passes.',
  variants: {
    differently: {
      title: '{specsFail} in another way on {suspects}',
      firstCheck: 'Compare the configuration, release and database of {suspects} with a node that accepts the request.',
    },
    // The spec tests something that varies between runs, so one failure does not prove a fault.
    'may-vary': {
      layer: null,
      fix: null,
      firstCheck:
        'Run the spec again: completions and response times vary. If it fails on {suspects} again, compare the route there with the other nodes.',
    },
    balancer: {
      title: '{specsFail} through the balancer',
      layer: 'balancer',
      fix: null,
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
      title: '{specsFail} with provider {suspects}',
      layer: 'provider',
      fix: null,
      firstCheck: 'Send the chat directly to {suspects}. If it fails there too, take that provider out of the route, or loosen the spec.',
    },
    'provider-error': {
      title: '{specsFail} with an error of {suspects}',
      layer: 'provider',
      fix: null,
      firstCheck: 'Read the quoted error. It shows whether {suspects} is down or rejects this request.',
    },
    'no-response': {
      title: '{specsFail}: no response from {suspects}',
      layer: null,
      fix: null,
      firstCheck: 'Check that {suspects} can be reached from this machine, and read the log there.',
    },
  },
} as const satisfies FindingDefinition;
