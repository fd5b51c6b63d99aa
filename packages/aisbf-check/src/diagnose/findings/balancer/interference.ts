import { partition } from 'es-toolkit';
import { dataString, hasRefusal, isChat, isFailedCase } from '../../../judge/result-queries.js';
import type { JudgedCase } from '../../../judge/run-view.js';
import { isJsonList } from '../../../model/json-value.js';
import { isBalancerReachCase, isBalancerReadsCase } from '../../facts/case-kinds.js';
import { passesOnSomeNode } from '../../facts/node-comparisons.js';
import { withSetting } from '../../phrases/balancer-settings.js';
import { factIfDefined, joinDistinct, joinDistinctWithAnd, noFacts } from '../../phrases/fact-text.js';
import { misdeliveryCommand } from '../../phrases/follow-up.js';
import type { FindingDefinition, Match } from '../definition.js';
import { EDGE_BEFORE_BALANCER, PROXY_BEHIND_BALANCER } from './likely-causes.js';

/** True for the sub-test `kept`, in which one caller reads a private URL and other callers read it afterwards. Only a cache fails that test. */
const isFromCache = ({ test }: JudgedCase): boolean => test.part === 'kept';

function describeMisdelivery(judged: JudgedCase): string | undefined {
  const share = factIfDefined`${joinDistinct(judged, 'misdelivered')} of ${joinDistinct(judged, 'of')} requests`;
  return factIfDefined`${joinDistinctWithAnd(judged, 'readers')} received a response meant only for ${dataString(judged, 'owner')} (GET ${dataString(judged, 'path')}): ${share}`;
}

/** Lists how many usage rows each chat left in the database. A chat that is executed once leaves 1 row. */
function usageRowCounts({ result: { data } }: JudgedCase): string | undefined {
  const rows = data['rows'];
  return isJsonList(rows) && rows.length > 0 ? rows.join(', ') : undefined;
}

const allowedOriginFacts = ({ failures }: Match) => [
  factIfDefined`Access-Control-Allow-Origin is "${joinDistinct(failures, 'allowedOrigins')}"`,
];

export const balancerDropsAuthorization = {
  id: 'balancer-drops-authorization',
  title: 'Requests through the balancer lose their Authorization header',
  likely: [
    { cause: 'a balancer rule removes the header', check: 'search its configuration for Authorization' },
    EDGE_BEFORE_BALANCER,
    PROXY_BEHIND_BALANCER,
  ],
  severity: 'error',
  layer: 'balancer',
  symptom: 'token-works-here-not-there',
  fix: 'infrastructure',
  firstCheck: withSetting(
    'Request headers',
    "Look for a rule in the balancer's configuration that removes or replaces the Authorization header.",
  ),
  detect: {
    component: 'balancer',
    codes: ['refused'],
    where: (judged) => isChat(judged) && hasRefusal(judged, 'missing-authorization'),
    when: ({ view, failures }) => failures.some((chat) => passesOnSomeNode(view, chat)),
    explains: ({ cases }) => cases.filter(isBalancerReadsCase).filter(isFailedCase),
    facts: noFacts,
  },
} as const satisfies FindingDefinition;

export const balancerLosesSessions = {
  id: 'balancer-loses-sessions',
  title: 'Dashboard sessions are lost through the balancer',
  severity: 'error',
  layer: 'balancer',
  symptom: 'token-works-here-not-there',
  fix: 'infrastructure',
  firstCheck: withSetting(
    'Affinity',
    "The cluster file says entry.stickySessions: true. Check the balancer's session affinity, or give all nodes one session_secret.key.",
  ),
  detect: { component: 'balancer', codes: ['session-lost'] },
  variants: {
    'shared-by-nodes': {
      when: ({ failures }) => failures.every(({ test }) => test.part === 'browser'),
      firstCheck:
        "The nodes accept each other's sessions. Check whether the balancer removes Cookie or Set-Cookie, and whether it sends /dashboard to an instance with another session_secret.key.",
    },
    login: {
      title: 'Dashboard logins fail through the balancer, but not on the nodes',
      symptom: 'change-not-visible',
      firstCheck:
        "Find the instance to which the balancer sends /dashboard: is it running, and does it use the nodes' database and admin account?",
      detect: { component: 'balancer', codes: ['entry-login-fails'] },
    },
    redirect: {
      title: "The dashboard sends browsers to a node's private address",
      severity: 'warning',
      symptom: null,
      firstCheck: withSetting(
        'Request headers',
        'Make the balancer set X-Forwarded-Host and X-Forwarded-Proto. Without them, a node redirects to the address of its own socket.',
      ),
      detect: { component: 'balancer', codes: ['redirects-to-node'] },
    },
  },
} as const satisfies FindingDefinition;

export const balancerMisdeliversResponses = {
  id: 'balancer-misdelivers-responses',
  title: 'Responses through the balancer reach the wrong client',
  likely: [
    {
      cause: 'the balancer caches or mixes up private responses',
      check: 'search its configuration for a response cache (such as `proxy_cache` in nginx)',
    },
    EDGE_BEFORE_BALANCER,
    PROXY_BEHIND_BALANCER,
  ],
  severity: 'critical',
  layer: 'balancer',
  symptom: 'stale-or-cross-environment-cache',
  fix: 'infrastructure',
  firstCheck: withSetting(
    'Response cache',
    'Request one URL twice through the balancer: with a token, then without. If the second response is not 401, switch off its cache.',
  ),
  outranks: ['balancer-fails'],
  detect: {
    component: 'balancer',
    codes: ['misdelivered'],
    // A cached response still names the node that first produced it. The tests of which nodes the balancer reaches then fail too.
    explains: ({ failures, cases }) => (failures.some(isFromCache) ? cases.filter(isBalancerReachCase).filter(isFailedCase) : []),
    facts({ failures }) {
      const [cached, concurrent] = partition(failures, isFromCache);
      return [
        ...cached.map((judged) => factIfDefined`${describeMisdelivery(judged)}, after its owner had requested the same URL`),
        ...concurrent.map((judged) => factIfDefined`${describeMisdelivery(judged)}, sent at the same time, each URL for the first time`),
        factIfDefined`cache headers in these responses: ${joinDistinct(failures, 'cacheHeaders')}`,
      ];
    },
    next: ({ view, failures: [first] }) => first && misdeliveryCommand(view, dataString(first, 'owner'), dataString(first, 'path') ?? ''),
  },
} as const satisfies FindingDefinition;

export const balancerRepeatsChats = {
  id: 'balancer-repeats-chats',
  title: 'Slow chats through the balancer are executed twice',
  likely: [
    { cause: 'the balancer retries a POST after a timeout', check: 'check whether its access log shows two upstreams for one request' },
    EDGE_BEFORE_BALANCER,
    PROXY_BEHIND_BALANCER,
  ],
  severity: 'error',
  layer: 'balancer',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: withSetting('Retries', "Check the balancer's retry policy: it must not resend a POST that a node has already received."),
  detect: {
    component: 'balancer',
    codes: ['executed-twice'],
    facts: ({ failures }) =>
      failures.map(
        (judged) =>
          factIfDefined`${judged.test.route} as ${judged.test.identity}: ${usageRowCounts(judged)} usage rows per chat through the balancer, ${joinDistinct(judged, 'rowsDirect')} directly; the chat took ${joinDistinct(judged, 'ms')} ms`,
      ),
  },
} as const satisfies FindingDefinition;

export const balancerReplacesErrors = {
  id: 'balancer-replaces-errors',
  title: 'Node errors arrive as a success page through the balancer',
  likely: [
    {
      cause: 'an error-page rule of the balancer covers the API',
      check: 'search its configuration for that rule (such as `error_page` or `try_files` in nginx)',
    },
    EDGE_BEFORE_BALANCER,
    PROXY_BEHIND_BALANCER,
  ],
  severity: 'error',
  layer: 'balancer',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: withSetting(
    'Error pages',
    "Look at the error-page rule of the balancer or the edge in front of it. A fallback to a web application's index page must not cover /api/.",
  ),
  detect: { component: 'balancer', codes: ['error-replaced'] },
} as const satisfies FindingDefinition;

export const allowedOriginDoubled = {
  id: 'allowed-origin-doubled',
  title: 'Responses through the balancer have a duplicate CORS header',
  likely: [
    { cause: 'a balancer rule adds the header', check: 'search its configuration for Access-Control-Allow-Origin' },
    EDGE_BEFORE_BALANCER,
    PROXY_BEHIND_BALANCER,
  ],
  severity: 'warning',
  layer: 'balancer',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: withSetting('CORS header', "Look for a rule in the balancer's configuration that adds Access-Control-Allow-Origin."),
  detect: {
    component: 'balancer',
    codes: ['origin-doubled'],
    facts: allowedOriginFacts,
  },
  variants: {
    node: {
      title: 'Browsers reject responses from {suspect}: duplicate CORS header',
      layer: 'node',
      firstCheck: withSetting('CORS header', 'Look for a rule that adds Access-Control-Allow-Origin in the proxy in front of {suspects}.'),
      detect: { component: 'node', codes: ['origin-doubled'], facts: allowedOriginFacts },
    },
  },
} as const satisfies FindingDefinition;
