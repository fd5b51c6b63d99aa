import { CLUE_ADVICE } from '../clue-advice.js';
import type { FindingDefinition } from '../definition.js';
import { ENDPOINT_CHECK, providerCallsTitle } from './wording.js';

const LINK_ADVICE =
  "From {node}'s machine, connect to the endpoint of {provider} twenty times: name lookup, route, proxy. If all succeed, look at its status page.";

const CAUSES_OF_FAILED_CALLS = [
  {
    cause: 'The provider has an outage, or rejects the request',
    check: 'check whether the request fails from other networks too; see its status page',
  },
  {
    cause: "The nodes' outbound proxy or firewall fails these calls",
    check: 'check whether the request succeeds from a machine in another network',
  },
  { cause: 'Its endpoint or type is misconfigured', check: "compare them with the provider's documentation" },
] as const;

const NAMED_ERROR_VARIANT = { title: providerCallsTitle('fail with {error}'), likely: CAUSES_OF_FAILED_CALLS } as const;

const MODEL_VARIANT = {
  title: 'Calls to model {model} of provider {suspect} fail',
  likely: [
    {
      cause: '{suspect} cannot serve {model}, for example for lack of memory or capacity',
      check: 'check whether its log or status page names that model',
    },
    { cause: 'The provider has an outage, or rejects the request', check: 'check whether its other models fail too' },
  ],
  firstCheck: "From a node's machine, send one request for {model} to the endpoint of {suspect}, and read the whole response.",
} as const;

export const providerDown = {
  id: 'provider-down',
  title: { one: 'Provider {suspect} fails on every node', several: 'Providers {suspects} fail on every node' },
  severity: 'error',
  layer: 'provider',
  symptom: null,
  fix: 'route-policy',
  likely: CAUSES_OF_FAILED_CALLS,
  firstCheck: ENDPOINT_CHECK,
  variants: {
    'with-error': NAMED_ERROR_VARIANT,
    'one-model': MODEL_VARIANT,
    'not-called': { ...CLUE_ADVICE['not-called'], title: 'Rotations fail without a call to {quotedSuspects}', fix: null },
    'no-response-quoted': {
      title: 'A spec fails before or during the call to {quotedSuspects}',
      layer: null,
      fix: null,
      adviceFits: 'any',
      likely: [
        {
          cause: 'this request and a setting of its route make the node fail before the call',
          check: 'check whether `aisbf-check reproduce --config` shows that no chat reaches a provider',
        },
        { cause: 'the provider or the link to it fails', check: "check whether a request from a node's machine to its endpoint fails too" },
      ],
      firstCheck: CLUE_ADVICE.exception.firstCheck,
    },
    // In the next 2 variants, only the responses of rotations name the failing provider. They come from several nodes, or from one.
    'named-by-rotations': {
      title: { one: 'Provider {suspect} fails on {count} nodes', several: 'Providers {suspects} fail on {count} nodes' },
      firstCheck: {
        one: "Probe the endpoint of {suspect} directly from {node}'s machine; until it responds, give its rotations another member.",
        several: "Probe the endpoints of {suspects} from {node}'s machine; until they respond, give their rotations another member.",
      },
    },
    'named-by-one-node': {
      title: {
        one: 'Provider {suspect} fails, or {node} cannot reach it',
        several: 'Providers {suspects} fail, or {node} cannot reach them',
      },
      firstCheck: {
        one: "Probe the endpoint of {suspect} directly from {node}'s machine; until it responds, give its rotations another member.",
        several: "Probe the endpoints of {suspects} from {node}'s machine; until they respond, give their rotations another member.",
      },
    },
  },
  adviceFits: ['server-error'],
} as const satisfies FindingDefinition;

export const providerDownCovered = {
  id: 'provider-down-covered',
  title: providerCallsTitle('fail; rotations have a healthy member'),
  severity: 'warning',
  layer: 'provider',
  symptom: null,
  fix: 'route-policy',
  likely: CAUSES_OF_FAILED_CALLS,
  firstCheck: ENDPOINT_CHECK,
  variants: {
    'with-error': NAMED_ERROR_VARIANT,
    'one-model': MODEL_VARIANT,
    unproven: { title: providerCallsTitle('fail; routes have another member'), likely: CAUSES_OF_FAILED_CALLS },
    // A declared route calls the provider without a rotation, so no other provider can take over.
    'called-directly': {
      title: providerCallsTitle('fail, and so does a declared route'),
      severity: 'error',
      likely: CAUSES_OF_FAILED_CALLS,
    },
    'called-directly-with-error': { ...NAMED_ERROR_VARIANT, severity: 'error' },
  },
  adviceFits: ['server-error'],
} as const satisfies FindingDefinition;

const CAUSES_OF_SOME_FAILED_CALLS = [
  {
    cause: 'The provider is overloaded, or one of its servers fails',
    check: 'check whether its status page or its own log shows the errors',
  },
  {
    cause: "The nodes' outbound proxy or NAT fails some calls",
    check: "check whether its log has the errors, and the provider's has none",
  },
] as const;

export const providerIntermittent = {
  id: 'provider-intermittent',
  title: 'Calls to provider {suspect} fail intermittently',
  severity: 'error',
  layer: 'provider',
  symptom: null,
  fix: 'route-policy',
  likely: CAUSES_OF_SOME_FAILED_CALLS,
  firstCheck: 'Count the errors from {suspect} in the logs of all nodes, and compare their times with its status page.',
  outranks: ['node-cannot-reach-provider', 'node-disabled-provider', 'provider-down', 'provider-down-covered', 'node-drops-connections'],
  variants: {
    stopped: { title: 'Calls to provider {suspect} began to fail during the run', likely: CAUSES_OF_FAILED_CALLS },
    once: { title: 'One call to provider {suspect} failed; the others succeeded', severity: 'warning' },
    'one-sample': {
      title: 'One call from {node} to provider {provider} failed',
      severity: 'warning',
      layer: null,
      fix: null,
      firstCheck:
        "Count the errors from {provider} in the logs of {node} and of another node. One error needs no repair. If only {node} has many, compare its entry in providers.json and its outbound proxy with that node's.",
    },
    'only-node': {
      firstCheck:
        "Count the errors from {provider} in the log of {node}. One error needs no repair, so run again if tests have no result. If there are many, compare them with the provider's limits and status page.",
    },
    slow: {
      title: 'Some calls to provider {suspect} are too slow',
      firstCheck: "Time twenty direct requests to the endpoint of {suspect}, and compare the slowest with the routes' limit.",
    },
    expensive: {
      title: 'Some responses from provider {suspect} cost more than routes allow',
      firstCheck: "Compare the usage in several responses of {suspect} with the routes' limit.",
    },
    'not-compared': {
      title: 'Calls to provider {suspect} failed; {compared} could not be compared',
      layer: null,
      fix: null,
      firstCheck:
        'Send the chat again {where}, and several times elsewhere. If it fails only {where}, compare the endpoint, API key and outbound network for {suspect} there. If not, the provider is the cause.',
    },
    // The next 2 variants blame the network link between one node and the provider.
    link: {
      title: 'Calls to provider {provider} failed through {node} only',
      layer: 'node',
      fix: 'infrastructure',
      firstCheck: LINK_ADVICE,
    },
    'once-on-a-link': {
      title: 'One call from {node} to provider {provider} failed',
      severity: 'warning',
      layer: 'node',
      fix: 'infrastructure',
      firstCheck: LINK_ADVICE,
    },
  },
  adviceFits: ['server-error'],
} as const satisfies FindingDefinition;

export const providerMalformedResponses = {
  id: 'provider-malformed-responses',
  title: providerCallsTitle('get malformed responses on every node'),
  severity: 'error',
  layer: 'provider',
  symptom: null,
  fix: 'route-policy',
  likely: [
    {
      cause: 'A proxy or web filter responds instead of the provider',
      check: 'check whether the response is an error page or a login page',
    },
    { cause: 'Its endpoint or type is misconfigured', check: 'check whether the response is a web page, or that of another API' },
    { cause: 'The provider sends broken responses', check: 'check whether the response is the same from another network' },
  ],
  firstCheck: ENDPOINT_CHECK,
  variants: {
    empty: {
      title: {
        one: 'Provider {suspect} returns empty replies on every node',
        several: '{suspects} return empty replies on every node',
      },
      firstCheck:
        "Send one request directly to the provider's endpoint and read the raw response. A rotation does not fail over after an empty reply.",
    },
    streams: {
      title: 'Streams from provider {suspect} end early; its plain chats complete',
      adviceFits: ['broken-connection', 'timeout', 'server-error'],
      firstCheck: "Request a stream directly from the provider's endpoint and read the raw response to its end.",
    },
    'rejected-streams': { title: 'Streams from provider {suspect} fail; its plain chats complete' },
  },
} as const satisfies FindingDefinition;

export const providerProbeFails = {
  id: 'provider-probe-fails',
  title: 'Chats with provider {suspect} fail on {where}',
  severity: 'error',
  layer: 'provider',
  symptom: null,
  fix: null,
  firstCheck: "Read a node's log for one such chat. It shows whether the node or {suspect} caused the error.",
  adviceFits: ['server-error'],
} as const satisfies FindingDefinition;
