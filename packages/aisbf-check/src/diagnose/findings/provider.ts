import type { FindingDefinition } from './definition.js';

const LINK_CHECK =
  'From the machine of {node}, connect to the endpoint of {provider} twenty times: name lookup, route, proxy. If all succeed, look at its status page.';

/** A title that says what happens to the calls. It leaves open whether they reached the provider. */
const callsToProvider = <const Outcome extends string>(outcome: Outcome) =>
  ({ one: `Calls to provider {suspect} ${outcome}`, several: `Calls to {suspects} ${outcome}` }) as const;

const ENDPOINT_CHECK = "From a node's machine, send one request to the endpoint of {suspects}, and read the whole response.";

const CAUSES_OF_FAILED_CALLS = [
  { cause: 'The provider has an outage, or rejects the request', check: 'the request fails from other networks too; see its status page' },
  { cause: "The nodes' outbound proxy or firewall fails these calls", check: 'the request succeeds from a machine in another network' },
  { cause: 'Its endpoint or type is configured wrongly', check: "compare them with the provider's documentation" },
] as const;

const WITH_ERROR = { title: callsToProvider('fail with {error}'), likely: CAUSES_OF_FAILED_CALLS } as const;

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
    'with-error': WITH_ERROR,
    'named-by-rotations': {
      title: { one: 'Provider {suspect} fails on {count} nodes', several: 'Providers {suspects} fail on {count} nodes' },
      firstCheck: {
        one: 'Probe the endpoint of {suspect} itself from the machine of {node}; until it responds, give its rotations another member.',
        several: 'Probe the endpoints of {suspects} from the machine of {node}; until they respond, give their rotations another member.',
      },
    },
    'named-by-one-node': {
      title: {
        one: 'Provider {suspect} fails, or {node} cannot reach it',
        several: 'Providers {suspects} fail, or {node} cannot reach them',
      },
      firstCheck: {
        one: 'Probe the endpoint of {suspect} itself from the machine of {node}; until it responds, give its rotations another member.',
        several: 'Probe the endpoints of {suspects} from the machine of {node}; until they respond, give their rotations another member.',
      },
    },
  },
  followsQuotedError: true,
} as const satisfies FindingDefinition;

export const providerDownCovered = {
  id: 'provider-down-covered',
  title: callsToProvider('fail; rotations have a healthy member'),
  severity: 'warning',
  layer: 'provider',
  symptom: null,
  fix: 'route-policy',
  likely: CAUSES_OF_FAILED_CALLS,
  firstCheck: ENDPOINT_CHECK,
  variants: {
    'with-error': WITH_ERROR,
    'called-directly': { title: callsToProvider('fail, and so does a declared route'), severity: 'error', likely: CAUSES_OF_FAILED_CALLS },
    'called-directly-with-error': { ...WITH_ERROR, severity: 'error' },
  },
  followsQuotedError: true,
} as const satisfies FindingDefinition;

const CAUSES_OF_SOME_FAILED_CALLS = [
  { cause: 'The provider is overloaded, or one of its servers fails', check: 'its status page or its own log shows the errors' },
  { cause: "The nodes' outbound proxy or NAT fails some calls", check: "its log has the errors, and the provider's has none" },
] as const;

export const providerIntermittent = {
  id: 'provider-intermittent',
  title: 'Calls to provider {suspect} fail intermittently',
  severity: 'error',
  layer: 'provider',
  symptom: null,
  fix: 'route-policy',
  likely: CAUSES_OF_SOME_FAILED_CALLS,
  firstCheck: 'Count the errors of {suspect} in the logs of all nodes, and compare their times with its status page.',
  outranks: ['node-cannot-reach-provider', 'node-disabled-provider', 'provider-down', 'provider-down-covered', 'node-drops-connections'],
  variants: {
    stopped: { title: 'Calls to provider {suspect} began to fail during the run', likely: CAUSES_OF_FAILED_CALLS },
    once: { title: 'One call to provider {suspect} failed, and the others completed', severity: 'warning' },
    link: {
      title: 'Calls to provider {provider} failed through {node} only',
      layer: 'node',
      fix: 'infrastructure',
      firstCheck: LINK_CHECK,
    },
    'once-on-a-link': {
      title: 'One call from {node} to provider {provider} failed',
      severity: 'warning',
      layer: 'node',
      fix: 'infrastructure',
      firstCheck: LINK_CHECK,
    },
  },
  followsQuotedError: true,
} as const satisfies FindingDefinition;

export const providerMalformedResponses = {
  id: 'provider-malformed-responses',
  title: callsToProvider('get malformed responses on every node'),
  severity: 'error',
  layer: 'provider',
  symptom: null,
  fix: 'route-policy',
  likely: [
    { cause: 'A proxy or web filter responds in its place', check: 'the response is an error page or a login page' },
    { cause: 'Its endpoint or type is configured wrongly', check: 'the response is a web page, or that of another API' },
    { cause: 'The provider sends broken responses', check: 'the response is the same from another network' },
  ],
  firstCheck: ENDPOINT_CHECK,
  variants: {
    empty: {
      title: {
        one: 'Provider {suspect} returns empty completions on every node',
        several: '{suspects} return empty completions on every node',
      },
      firstCheck:
        "Send one request to the provider's endpoint itself and read the raw response. A rotation does not move on from an empty completion.",
    },
    streams: {
      title: 'Streams of provider {suspect} are truncated on every node',
      firstCheck: "Request a stream from the provider's endpoint itself and read the raw response to its end.",
    },
  },
} as const satisfies FindingDefinition;

export const providerProbeFails = {
  id: 'provider-probe-fails',
  title: 'Chats over provider {suspect} fail on {where}',
  severity: 'error',
  layer: 'provider',
  symptom: null,
  fix: null,
  firstCheck: "Read a node's log for one such chat. It shows whether the node or {suspect} made the error.",
  followsQuotedError: true,
} as const satisfies FindingDefinition;

export const providerRateLimits = {
  id: 'provider-rate-limits',
  title: {
    one: 'Provider {suspect} rate-limits requests on every node',
    several: 'Providers {suspects} rate-limit requests on every node',
  },
  severity: 'error',
  layer: 'provider',
  symptom: null,
  fix: 'route-policy',
  likely: [
    { cause: 'The account has reached its rate limit at the provider', check: "the provider's usage page shows the rejected requests" },
    {
      cause: 'A gateway between the nodes and the provider limits the calls',
      check: "its log has the rejections, and the provider's has none",
    },
  ],
  firstCheck: "Look at the provider's quota, and spread the load over other members of the rotations.",
} as const satisfies FindingDefinition;

export const providerRejectsCalls = {
  id: 'provider-rejects-calls',
  title: { one: 'The quota or credit at provider {suspect} is used up', several: 'The quota or credit at {suspects} is used up' },
  severity: 'error',
  layer: 'provider',
  symptom: null,
  fix: 'route-policy',
  firstCheck: 'Look at the plan and billing of the account at {suspect}: waiting or sending less does not help.',
  variants: {
    model: {
      title: { one: 'Provider {suspect} does not have the requested model', several: '{suspects} do not have the requested models' },
      firstCheck: 'List the models of {suspect}, and name another one in routes and rotations.',
    },
    'not-found': {
      title: callsToProvider('fail with HTTP 404'),
      fix: null,
      likely: [
        { cause: 'The path of the endpoint is wrong', check: 'the list of models below that endpoint is not found either' },
        { cause: 'The provider does not have the requested model', check: 'its list of models comes, and lacks that model' },
      ],
      firstCheck:
        "Compare the path of the endpoint of {suspect} in {configuration} with the provider's documentation, then list its models.",
    },
    key: {
      title: {
        one: 'Provider {suspect} rejects the API key of every node',
        several: 'Providers {suspects} reject the API keys of every node',
      },
      fix: 'credentials',
      firstCheck: {
        one: "Check at {suspect} whether the key in the nodes' providers.json is valid. If it is not, replace it on every node.",
        several: "Look at the keys of {suspects} in the nodes' providers.json: did the last deployment write empty or outdated secrets?",
      },
    },
    'stored-key': {
      title: {
        one: 'Provider {suspect} rejects the API key that its user stored',
        several: "Users' own providers all reject their stored API keys",
      },
      fix: 'credentials',
      firstCheck: {
        one: 'Let the owner of {suspect} enter a valid key in the dashboard. It is stored in a row of user_providers, not on the nodes.',
        several:
          'Look at the stored keys of {suspects} in the table user_providers: did a migration, a restore or a new encryption key spoil all of them?',
      },
    },
    forbidden: {
      title: callsToProvider('are denied with {error}'),
      likely: [
        { cause: 'The key or the account lacks a permission', check: 'the same request is denied from any machine' },
        { cause: "The provider blocks the nodes' region or address", check: 'it succeeds with the same key from another network' },
        { cause: 'An outbound proxy denies the call', check: "the response is the proxy's page, and its log has the request" },
      ],
      firstCheck:
        "From a node's machine, send one request to {suspect}, and read whether the response is about a permission or the region.",
    },
  },
} as const satisfies FindingDefinition;

export const providerSlow = {
  id: 'provider-slow',
  title: 'Provider {suspect} responds too slowly on every node',
  likely: [
    { cause: 'The provider or its model is slow', check: 'a request to its endpoint is as slow from another network' },
    { cause: "The nodes' outbound proxy or DNS delays these calls", check: "it is slow from a node's machine only" },
  ],
  severity: 'error',
  layer: 'provider',
  symptom: null,
  fix: 'route-policy',
  firstCheck: "Time one request to the provider's endpoint itself; give its rotations a faster first member.",
  variants: {
    'blocks-nodes': {
      title: {
        one: 'Provider {suspect} is slow, and nodes stand still while they wait for it',
        several: 'Nodes stand still while they wait for {suspects}',
      },
      firstCheck:
        'Give the routes over {suspects} a faster member, or let applications stream. A node serves nobody during a plain chat over such a provider.',
    },
  },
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

export const providerUnavailable = {
  id: 'provider-unavailable',
  title: 'Every node refuses to call provider {suspect}',
  severity: 'error',
  layer: 'provider',
  symptom: null,
  fix: 'route-policy',
  firstCheck: 'Open the providers page of the dashboard: is {suspect} switched off, over a usage limit, or in cooldown?',
  variants: {
    hand: {
      title: 'Provider {suspect} is switched off by hand on every node',
      firstCheck: 'Switch {suspect} on again in the dashboard, or take it out of the routes and rotations that name it.',
    },
    'usage-limit': {
      title: 'Provider {suspect} has reached its usage limit',
      firstCheck: 'Raise the quota of the account at {suspect}, or give its routes another provider until the limit is reset.',
    },
    cooldown: {
      title: 'Provider {suspect} is in cooldown on every node',
      firstCheck: "Search the nodes' logs for the last errors of {suspect}: calls of applications failed before this run.",
    },
  },
} as const satisfies FindingDefinition;

export const nodeCannotReachProvider = {
  id: 'node-cannot-reach-provider',
  title: 'Provider {provider} fails through {node} only',
  severity: 'error',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  likely: [
    { cause: '{node} has another endpoint or key for {provider}', check: "its providers.json differs from another node's" },
    { cause: 'Its outbound network differs', check: 'curl to the endpoint fails from its machine only' },
  ],
  firstCheck:
    "Compare the entry of {provider} in {node}'s providers.json (endpoint, API key) with another node's. Then connect to the endpoint from {node}'s machine: name lookup, route, proxy, firewall.",
  variants: {
    slow: {
      title: 'Provider {provider} responds too slowly through {node} only',
      firstCheck:
        "Time the same request to the endpoint of {provider} with curl, from {node}'s machine and from another node's. If only {node} is slow, compare their DNS, proxies and routes.",
    },
  },
  followsQuotedError: true,
} as const satisfies FindingDefinition;

export const nodeDisabledProvider = {
  id: 'node-disabled-provider',
  title: 'Only {node} keeps provider {provider} disabled',
  severity: 'error',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck:
    "Compare GET /api/v1/providers/health of {node} with another node's; restart {node} if nothing in MySQL or Redis disables {provider}.",
  variants: {
    unconfirmed: {
      title: '{node} reported {provider} as disabled, and other nodes used it',
      likely: [
        {
          cause: 'only {node} keeps {provider} disabled',
          check: 'the same chat through {node} is still rejected, and succeeds on another node',
        },
        { cause: 'a cooldown of all nodes ended during the run', check: 'the same chat through {node} succeeds now' },
      ],
    },
  },
} as const satisfies FindingDefinition;
