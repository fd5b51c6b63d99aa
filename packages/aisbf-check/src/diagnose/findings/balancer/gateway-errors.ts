import { withSetting } from '../../phrases/balancer-settings.js';
import type { FindingDefinition } from '../definition.js';
import {
  EDGE_BEFORE_BALANCER,
  failingStreamsWording,
  noUpstreamAfterWaitWording,
  noUpstreamWording,
  PROXY_BEHIND_BALANCER,
  UPSTREAM_ERRORS,
} from './likely-causes.js';

const NO_UPSTREAM_TITLE = 'The balancer reports no available node for some requests';

export const balancerReturnsErrors = {
  id: 'balancer-returns-errors',
  title: 'Some requests through the balancer get a gateway error',
  likely: [
    {
      cause: 'the balancer loses some connections to its upstreams',
      check: 'check whether its error log has a line for each of these errors',
    },
    PROXY_BEHIND_BALANCER,
    EDGE_BEFORE_BALANCER,
  ],
  severity: 'error',
  layer: 'balancer',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  adviceFits: UPSTREAM_ERRORS,
  firstCheck: "Read the balancer's error log for one of these errors: which upstream did it choose, and what went wrong there?",
  outranks: ['balancer-fails'],
  variants: {
    'after-pauses': {
      title: 'Requests through the balancer get a gateway error after idle periods',
      likely: [
        {
          cause: 'the balancer reuses connections that the nodes have closed',
          check: 'check whether its error log says that the upstream closed or reset the connection',
        },
        { cause: 'a firewall or NAT between them drops idle connections', check: "compare its idle timeout with the balancer's" },
      ],
      firstCheck: withSetting(
        'Idle connections',
        'Compare how long the balancer keeps idle connections to the nodes with how long the nodes keep them (uvicorn: 5 s).',
      ),
    },
    rejects: {
      title: 'Some requests are rejected through the balancer only',
      likely: [
        { cause: 'a balancer rule rejects them', check: 'check whether its access log shows them without an upstream' },
        EDGE_BEFORE_BALANCER,
        PROXY_BEHIND_BALANCER,
      ],
      symptom: null,
      adviceFits: ['forbidden', 'not-found'],
      firstCheck:
        'Look for a balancer rule that matches the rejected requests: allowed paths and methods, addresses, a web application firewall.',
    },
    'rejects-clients': {
      title: 'Requests of the openai package are rejected at the balancer',
      severity: 'warning',
      symptom: null,
      adviceFits: 'any',
      firstCheck: 'Look for a rule against bots in the balancer or its edge that matches the User-Agent OpenAI/ or x-stainless headers.',
      detect: { component: 'balancer', codes: ['client-rejected'] },
    },
    'one-upstream': {
      title: 'Some requests fail between the balancer and {suspect}',
      firstCheck: "From the balancer's machine, send twenty requests to {suspect} at the address in the balancer's configuration.",
      likely: [
        {
          cause: 'the balancer loses some connections to {suspect}',
          check: "check whether the balancer's error log has a line for each of these errors",
        },
        {
          cause: 'a proxy at that address generates the errors, and the balancer passes them on',
          check: "check whether the balancer's access log shows the error as the upstream's status",
        },
      ],
    },
    'no-upstream': { title: NO_UPSTREAM_TITLE, ...noUpstreamWording },
    'no-upstream-after-wait': { title: NO_UPSTREAM_TITLE, ...noUpstreamAfterWaitWording },
    streams: failingStreamsWording,
  },
} as const satisfies FindingDefinition;

export const balancerRateLimits = {
  id: 'balancer-rate-limits',
  title: 'Requests through the balancer are rate-limited (HTTP {status})',
  likely: [
    {
      cause: 'the balancer limits the requests of one client',
      check: 'check whether its log has a line for each rejection (such as `limiting requests` in nginx)',
    },
    EDGE_BEFORE_BALANCER,
    PROXY_BEHIND_BALANCER,
  ],
  severity: 'error',
  layer: 'balancer',
  symptom: 'every-other-request-fails',
  fix: 'harness',
  firstCheck: withSetting(
    'Rate limit',
    "Check the balancer's per-client rate limit (such as `limit_req` in nginx) and compare it with what applications send.",
  ),
  outranks: ['balancer-fails'],
} as const satisfies FindingDefinition;

export const balancerTimesOut = {
  id: 'balancer-times-out',
  title: 'Chats time out through the balancer before the nodes have responded',
  likely: [
    {
      cause: "the balancer's response timeout is too short",
      check: 'check whether its error log reports a timeout for each of these chats',
    },
    EDGE_BEFORE_BALANCER,
    PROXY_BEHIND_BALANCER,
  ],
  severity: 'error',
  layer: 'balancer',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck: withSetting(
    'Timeouts',
    "Compare the balancer's response timeout (such as `proxy_read_timeout` in nginx) with the slowest route.",
  ),
  outranks: ['balancer-fails'],
} as const satisfies FindingDefinition;
