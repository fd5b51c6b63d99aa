import type { FindingDefinition } from './definition.js';

const LINK_CHECK =
  'From the machine of {node}, connect to the endpoint of {provider} twenty times: name lookup, route, proxy. If all succeed, look at its status page.';

export const providerDown = {
  id: 'provider-down',
  title: 'Provider {suspect} fails on every node',
  severity: 'error',
  layer: 'provider',
  symptom: null,
  fix: 'route-policy',
  firstCheck: "Send one request to the provider's endpoint from a node's machine; until it is back, give its rotations another member.",
  variants: {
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
} as const satisfies FindingDefinition;

export const providerDownCovered = {
  id: 'provider-down-covered',
  title: 'Provider {suspect} is down; its rotations still have a healthy member',
  severity: 'warning',
  layer: 'provider',
  symptom: null,
  fix: 'route-policy',
  firstCheck: 'Lower the weight of {suspect} in its rotations until it is back.',
  variants: {
    'called-directly': {
      title: 'Provider {suspect} is down, and a declared route calls it directly',
      severity: 'error',
      firstCheck: 'Until {suspect} is back, let the applications that name it call one of its rotations, which have a healthy member.',
    },
  },
} as const satisfies FindingDefinition;

export const providerIntermittent = {
  id: 'provider-intermittent',
  title: 'Provider {suspect} fails intermittently',
  severity: 'error',
  layer: 'provider',
  symptom: null,
  fix: 'route-policy',
  firstCheck: 'Look at the status page of {suspect}, and count its errors in the logs of all nodes.',
  outranks: ['node-cannot-reach-provider', 'node-disabled-provider', 'provider-down', 'provider-down-covered', 'node-drops-connections'],
  variants: {
    stopped: { title: 'Provider {suspect} began to fail during the run' },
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
} as const satisfies FindingDefinition;

export const providerMalformedResponses = {
  id: 'provider-malformed-responses',
  title: 'Provider {suspect} returns malformed responses on every node',
  severity: 'error',
  layer: 'provider',
  symptom: null,
  fix: 'route-policy',
  firstCheck: "Send one request to the provider's endpoint itself and read the raw response.",
  variants: {
    empty: {
      title: 'Provider {suspect} returns empty completions on every node',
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
} as const satisfies FindingDefinition;

export const providerRateLimits = {
  id: 'provider-rate-limits',
  title: 'Provider {suspect} rate-limits requests on every node',
  severity: 'error',
  layer: 'provider',
  symptom: null,
  fix: 'route-policy',
  firstCheck: "Look at the provider's quota, and spread the load over other members of the rotations.",
} as const satisfies FindingDefinition;

export const providerRejectsCalls = {
  id: 'provider-rejects-calls',
  title: 'The quota or credit at provider {suspect} is used up',
  severity: 'error',
  layer: 'provider',
  symptom: null,
  fix: 'route-policy',
  firstCheck: 'Look at the plan and billing of the account at {suspect}: waiting or sending less does not help.',
  variants: {
    model: {
      title: 'Provider {suspect} does not have the requested model',
      firstCheck:
        'List the models of {suspect}, and name another one in routes and rotations. If it lists the model, check the path of its endpoint.',
    },
    key: {
      title: 'Provider {suspect} rejects the API key of every node',
      fix: 'credentials',
      firstCheck: 'Check at {suspect} whether the key was revoked or has expired, then replace it on every node.',
    },
    forbidden: {
      title: 'Provider {suspect} denies access to every node',
      firstCheck:
        "Check at {suspect} the key's permissions, the account, and the region or address that the nodes call from. An outbound proxy may return 403 too.",
    },
  },
} as const satisfies FindingDefinition;

export const providerSlow = {
  id: 'provider-slow',
  title: 'Provider {suspect} responds too slowly on every node',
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
  firstCheck:
    "Compare the entry of {provider} in {node}'s providers.json (endpoint, API key) with another node's. Then connect to the endpoint from {node}'s machine: name lookup, route, proxy, firewall.",
  variants: {
    slow: {
      title: 'Provider {provider} responds too slowly through {node} only',
      firstCheck:
        "Time the same request to the endpoint of {provider} with curl, from {node}'s machine and from another node's. If only {node} is slow, compare their DNS, proxies and routes.",
    },
  },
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
