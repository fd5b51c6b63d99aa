import { withSetting } from '../../phrases/balancer-settings.js';
import type { PossibleCause, Variant } from '../definition.js';

// A run cannot distinguish the balancer from a proxy in front of it or behind it, so those proxies are possible causes too.

export const PROXY_BEHIND_BALANCER: PossibleCause = {
  cause: 'a proxy between the balancer and the nodes causes this',
  check: "send the request from the balancer's machine to the upstream address in its configuration",
};

export const EDGE_BEFORE_BALANCER: PossibleCause = {
  cause: 'a CDN, firewall or proxy in front of the balancer causes this',
  check: 'send the request to the balancer from its own machine',
};

const FULL_QUEUE: PossibleCause = {
  cause: "the balancer's connection limit is reached, and requests time out in its queue",
  check: 'compare its open connections with the limit (such as `scur` and `slim` in `show stat` of HAProxy)',
};

const EJECTED_NODES: PossibleCause = {
  cause: 'the balancer has ejected the nodes',
  check: 'read why in its log; passive checks count the HTTP 500 of a failing provider against each node',
};

const NO_ROUTE: PossibleCause = {
  cause: 'the balancer cannot connect to the nodes',
  check: "send GET / from the balancer's machine to the upstream addresses in its configuration",
};

/** A gateway reports these errors if its upstream fails. */
export const UPSTREAM_ERRORS = ['server-error', 'timeout', 'no-connection', 'broken-connection'] as const;

const NO_UPSTREAM_CHECK = withSetting(
  'Health check',
  "Read the balancer's statistics: has it ejected nodes, or is its queue full? A health check of /health without a token gets 401.",
);

/** A balancer without a healthy node responds at once, so ejected nodes come first. */
export const noUpstreamWording: Variant = { firstCheck: NO_UPSTREAM_CHECK, likely: [EJECTED_NODES, NO_ROUTE, FULL_QUEUE] };

/** A constant delay before the error points to a time-out, either in the queue or while connecting. */
export const noUpstreamAfterWaitWording: Variant = { firstCheck: NO_UPSTREAM_CHECK, likely: [FULL_QUEUE, NO_ROUTE, EJECTED_NODES] };

export const failingStreamsWording = {
  title: 'Every stream fails through the balancer, but other chats pass',
  symptom: null,
  adviceFits: [...UPSTREAM_ERRORS, 'protocol', 'forbidden'],
  firstCheck: withSetting(
    'Buffering',
    'Check whether the balancer passes chunked responses and `text/event-stream`, and whether a filter needs the whole body.',
  ),
} as const satisfies Variant;
