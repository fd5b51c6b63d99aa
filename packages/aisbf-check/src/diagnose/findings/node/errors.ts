import { isEqual } from 'es-toolkit';
import { dataString, directChatsOn, isChat, isFailedCase, isOfCheck, isPassedCase } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { isCacheRead, providerOf } from '../../facts/case-kinds.js';
import { casesWithoutPeerNodes } from '../../facts/consequences.js';
import { areMadeByGateway, decisiveExchange, exchangesWith } from '../../facts/exchanges.js';
import { failsRepeatedly, passesOnSomeNode } from '../../facts/node-comparisons.js';
import { hasOneNode, isOnNodeWithoutAuth } from '../../facts/node-of-case.js';
import { showsWhetherNodeResponds } from '../../facts/node-states.js';
import { failedControlChats, nodesFailingEveryChat } from '../../facts/nodes-failing-chats.js';
import { providerSuspect } from '../../facts/suspects.js';
import { withSetting } from '../../phrases/balancer-settings.js';
import { distinctValues, factIfDefined, joinDistinct, noFacts } from '../../phrases/fact-text.js';
import { healthLoopCommand } from '../../phrases/follow-up.js';
import { uncachedChatCommand } from '../../phrases/safe-commands.js';
import { UPSTREAM_ERRORS } from '../balancer/likely-causes.js';
import type { FindingDefinition, Match } from '../definition.js';
import {
  affectedBalancerReads,
  affectedCacheReads,
  blockedCases,
  chatsBlockedByCooldown,
  chatsFailingWithNodes,
  failuresOfNodes,
} from '../effects.js';
import { areAllAmongFailures } from '../match-queries.js';
import { suggestHealthRequest } from '../next-commands.js';

/** True for the main test case of the health check. The additional test cases of that check have a name in `part`. */
const isHealthProbe = (judged: JudgedCase): boolean => isOfCheck(judged, 'node-health') && judged.test.part === undefined;

/** True if a gateway (a proxy in front of the node) made the response, while the node itself responds to other requests. */
function isProxyError(view: RunView, judged: JudgedCase): boolean {
  if (!areMadeByGateway([judged])) return false;
  const exchanges = exchangesWith(view, judged.test.node ?? '');
  return exchanges.some(({ reading }) => !reading.isFromGateway);
}

/** True if the node fails every chat. Errors of a proxy do not count, because they say nothing about the node behind it. */
const failsEveryChat = (view: RunView, node = ''): boolean =>
  nodesFailingEveryChat(view).has(node) && !areMadeByGateway(directChatsOn(view, node).filter(isFailedCase));

/** A completely broken node can still pass a few test cases by accident: at most 1 for every 10 failures. */
const FAILURES_PER_ACCIDENTAL_PASS = 10;

function isPartlyWorking({ cases }: Match): boolean {
  const relevantCases = cases.filter(showsWhetherNodeResponds);
  const passCount = relevantCases.filter(isPassedCase).length;
  const failureCount = relevantCases.filter(isFailedCase).length;
  return passCount * FAILURES_PER_ACCIDENTAL_PASS > failureCount;
}

const requestPaths = ({ view, failures }: Match): readonly string[] =>
  distinctValues(failures, (judged) => decisiveExchange(view, judged)?.request.path.replace(/\?.*/, ''));

export const nodeUnhealthy = {
  id: 'node-unhealthy',
  title: '{suspect} fails its health check',
  severity: 'error',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck: 'Read the whole response of {suspect} to its health check, and its log at that moment.',
  detect: {
    component: 'node',
    codes: ['garbage', 'unexpected-status', 'internal-error', 'gateway-error', 'unexpected-content', 'too-slow'],
    where: isHealthProbe,
    when: ({ view, failures }) =>
      failures.some((judged) => {
        const isSpecificToNode = passesOnSomeNode(view, judged) || hasOneNode(view);
        return isSpecificToNode && !isOnNodeWithoutAuth(view, judged) && !isProxyError(view, judged);
      }),
    explains: (match) => [
      ...failuresOfNodes(match),
      ...chatsFailingWithNodes(match),
      ...affectedBalancerReads(match),
      ...affectedCacheReads(match),
    ],
    facts: noFacts,
    next: suggestHealthRequest,
  },
  variants: {
    partly: {
      when: isPartlyWorking,
      next: ({ view, nodes: [node = ''] }) => healthLoopCommand(view, node),
      comparedWith: 'same-checks',
      title: '{suspect} returns malformed responses to some requests',
      firstCheck:
        'Send the health request to {suspect} twenty times, and read the responses that differ from the others. Then read its log at those moments.',
    },
  },
} as const satisfies FindingDefinition;

const effectsOfFailingChats = (match: Match): readonly JudgedCase[] => [
  ...failuresOfNodes(match).filter((judged) => !isOfCheck(judged, 'node-health', 'same-inventory')),
  ...chatsBlockedByCooldown(match),
  ...chatsFailingWithNodes(match),
  ...affectedBalancerReads(match),
  ...affectedCacheReads(match),
];

export const nodeCompletionsFail = {
  id: 'node-completions-fail',
  title: '{suspect} passes /health but every chat fails',
  severity: 'error',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck: 'Read the log of {suspect} for one failed chat: the same routes and providers work on other nodes.',
  detect: {
    component: 'node',
    where: (judged, view) => isFailedCase(judged) && isChat(judged) && failsEveryChat(view, judged.test.node),
    explains: effectsOfFailingChats,
    facts: noFacts,
  },
  variants: {
    'by-controls': {
      detect: {
        component: 'node',
        where: (judged, view) => isChat(judged) && nodesFailingEveryChat(view).has(judged.test.node ?? ''),
        when: ({ failures }) => !failures.some(isFailedCase),
        explains: effectsOfFailingChats,
        facts: ({ nodes: [node] }) => [`to avoid a cooldown, the declared chats were not sent to ${node}`],
        next: ({ view, nodes: [node = ''] }) => failedControlChats(view, node).map(({ request }) => uncachedChatCommand(view, request))[0],
      },
    },
    'one-provider': {
      when: ({ failures }) => distinctValues(failures, providerOf).length === 1,
      // With only one provider, the run cannot tell a broken node from a broken link to that provider.
      attribution: 'aliased',
      rivals: ({ failures, suspects }) => [[...suspects, ...distinctValues(failures, providerOf).map(providerSuspect)]],
    },
  },
  adviceFits: ['server-error'],
} as const satisfies FindingDefinition;

export const nodeListingFails = {
  id: 'node-listing-fails',
  title: { one: '{suspect} fails GET {listing}', several: '{suspects} fail GET {listing}', all: 'Every node fails GET {listing}' },
  severity: 'error',
  layer: 'node',
  symptom: null,
  fix: 'infrastructure',
  firstCheck:
    'Request {listing} from a failing node, and read its log at that moment: one bad provider or rotation entry can break a whole listing.',
  detect: {
    component: 'node',
    codes: ['unexpected-status', 'garbage'],
    where: (judged) => isOfCheck(judged, 'node-models', 'same-inventory') && judged.basis?.author === 'node',
    when(match) {
      const isRepeatable = match.failures.some((judged) => failsRepeatedly(match.view, judged));
      const isHealthy = match.cases.filter(isHealthProbe).some(isPassedCase);
      const onlyListingsFail = areAllAmongFailures(match, match.cases.filter(isFailedCase));
      return isRepeatable && isHealthy && onlyListingsFail;
    },
    explains: (match) => [...blockedCases(match), ...casesWithoutPeerNodes(match.view)],
    facts: noFacts,
  },
  values: { listing: (match) => requestPaths(match)[0] },
  variants: {
    rotations: {
      when: (match) => isEqual(requestPaths(match), ['/api/rotations']) && match.failures.every(({ basis }) => basis?.status === 500),
      firstCheck:
        'In rotations.json, look for a member without `models`, and for a model without `weight`. Either breaks this listing, even in a rotation that nobody calls.',
    },
  },
  adviceFits: ['server-error'],
} as const satisfies FindingDefinition;

export const nodeMisdeliversResponses = {
  id: 'node-misdelivers-responses',
  title: { one: '{suspect} returns responses to the wrong client', all: 'Every node returns responses to the wrong client' },
  severity: 'critical',
  layer: 'node',
  symptom: 'stale-or-cross-environment-cache',
  fix: 'infrastructure',
  firstCheck: {
    one: 'Take {suspect} out of service, then look for state shared between requests: a local patch, a middleware, a proxy that shares one connection.',
    all: 'Take the nodes out of service, then look for state shared between requests: a local patch, a middleware, a proxy that shares one connection.',
  },
  detect: {
    component: 'node',
    codes: ['anothers-answer'],
    where: ({ test }) => test.part === 'concurrent',
    // Such a node may also store a wrong response in the shared cache, or return a wrong response from the cache.
    explains: (match) => [...affectedCacheReads(match), ...match.cases.filter(isCacheRead).filter(isFailedCase)],
    facts: ({ view, failures }) => [
      ...failures.map((judged) => {
        const recipient = dataString(judged, 'identity');
        const rightfulRecipient = dataString(judged, 'whose');
        const otherTarget = dataString(judged, 'asked');
        return factIfDefined`a request from ${recipient} to ${judged.test.node} got the response to a request that ${rightfulRecipient} sent to ${otherTarget} at the same time`;
      }),
      factIfDefined`load: ${joinDistinct(failures, 'answers')} chats on a node, up to ${view.ctx.cluster.limits.perNode} at once`,
    ],
  },
} as const satisfies FindingDefinition;

export const nodeProxyReturnsErrors = {
  id: 'node-proxy-returns-errors',
  title: {
    one: "Some requests to {suspect} get errors that are not in AISBF's format",
    several: "Requests to {suspects} get errors not in AISBF's format",
  },
  likely: [
    {
      cause: 'a proxy or sidecar in front of {suspects} generates the errors',
      check: "check whether its log has them, and the node's access log does not",
    },
    {
      cause: 'a firewall or proxy near this machine generates them',
      check: "check whether the same request succeeds from an application's machine",
    },
    { cause: "the node's own server or a middleware generates them", check: "check whether the node's access log shows the same status" },
  ],
  severity: 'error',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  adviceFits: [...UPSTREAM_ERRORS, 'forbidden', 'not-found'],
  firstCheck: 'Read the error log of the proxy in front of {suspect} (a sidecar, or a web server on its machine) for one of these errors.',
  variants: {
    'replaces-pages': {
      title: {
        one: 'A proxy in front of {suspect} replaces its error responses',
        several: 'Proxies in front of {suspects} replace their error responses',
      },
      adviceFits: 'any',
      firstCheck: withSetting(
        'Error pages',
        "Switch the proxy's own error pages off for the API (such as `proxy_intercept_errors` in nginx): clients need the node's JSON.",
      ),
    },
    'closes-paths': {
      title: 'Proxies in front of the nodes block paths that checks need',
      severity: 'warning',
      layer: null,
      symptom: null,
      fix: 'harness',
      adviceFits: 'any',
      firstCheck: "Chats reach every node. To test the rest, declare the nodes' own ports, or open these paths to this machine: {paths}.",
    },
    'every-node': {
      title: 'A firewall or proxy in front of all nodes returns errors',
      layer: 'network',
      symptom: null,
      firstCheck:
        "Send one of the failing requests from an application's machine: if it passes there, a firewall blocks this machine or its requests. If not, read the log of the proxy or firewall in front of the nodes.",
    },
    'success-page': {
      title: {
        one: 'A proxy in front of {suspect} returns its own page with HTTP 200',
        all: 'A proxy in front of every node returns its own page with HTTP 200',
      },
      firstCheck: 'Look at the error-page and fallback rules of that proxy: the index page of a web application must not cover the API.',
    },
    'client-certificate': {
      title: {
        one: '{suspect} requires a client certificate that this run lacks',
        all: 'The nodes require a client certificate that this run lacks',
      },
      adviceFits: 'any',
      firstCheck: 'Compare the client certificate under `tls` in the cluster file with the one that the balancer presents to the nodes.',
    },
  },
} as const satisfies FindingDefinition;
