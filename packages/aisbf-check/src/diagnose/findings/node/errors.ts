import { directChatsOn, failed, isChat, isOfCheck, passed, text } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { distinctValues, fact, factIf, listed, nodeNames, resultCodes } from '../../describe/fact-text.js';
import { probeHealthOften } from '../../describe/follow-up.js';
import { errorsInTheirWords } from '../../describe/in-their-words.js';
import { inFull } from '../../describe/suspect-names.js';
import { isCacheRead, providerOf } from '../../facts/case-kinds.js';
import { withoutPeers } from '../../facts/consequences.js';
import { areMadeByGateway, decisiveExchange, exchangesWith } from '../../facts/gateway-responses.js';
import { failsRepeatedly, passesOnSomeNode } from '../../facts/node-comparisons.js';
import { hasOneNode, isOnOpenNode } from '../../facts/node-of-case.js';
import { concernsResponses, failingNodes } from '../../facts/node-states.js';
import { providerSuspect } from '../../facts/suspects.js';
import type { FindingDefinition, Match } from '../definition.js';
import { balancedReads, blockedCases, cacheReads, chatsFailingWithNodes, cooldownsStarted, failuresOfNodes } from '../effects.js';
import { areAllFailures } from '../match-queries.js';
import { requestHealth } from '../next-commands.js';

// Defines the findings for nodes, or proxies in front of them, that return errors or wrong responses.
// `detect` says which failed test cases lead to a finding, and `variants` adapt it to special cases. See FindingDefinition.

const isHealthProbe = (testCase: JudgedCase): boolean => isOfCheck(testCase, 'node-health') && testCase.cell.part === undefined;

/** True if something in front of the node made the response, while the node itself responds to other requests. */
const isProxyError = (view: RunView, testCase: JudgedCase): boolean =>
  areMadeByGateway([testCase]) && exchangesWith(view, testCase.cell.node ?? '').some(({ reading }) => !reading.isFromGateway);

/** Errors of a proxy do not count, because they say nothing about the node behind it. */
const completesNothing = (view: RunView, node = ''): boolean =>
  failingNodes(view).has(node) && !areMadeByGateway(directChatsOn(view, node).filter(failed));

/** Up to 1 pass for 10 failures can happen without any correct response of the node. */
function isPartlyWorking({ cases }: Match): boolean {
  const responses = cases.filter(concernsResponses);
  return 10 * responses.filter(passed).length > responses.filter(failed).length;
}

const requestPaths = ({ view, failures }: Match): readonly string[] =>
  distinctValues(failures, (testCase) => decisiveExchange(view, testCase)?.request.path.replace(/\?.*/, ''));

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
      failures.some(
        (testCase) =>
          (passesOnSomeNode(view, testCase) || hasOneNode(view)) && !isOnOpenNode(view, testCase) && !isProxyError(view, testCase),
      ),
    explains: (match) => [...failuresOfNodes(match), ...chatsFailingWithNodes(match), ...balancedReads(match), ...cacheReads(match)],
    facts({ view, cases }) {
      const failing = cases.filter(failed);
      return [
        fact`responses of ${nodeNames(failing)} do not match the contract: ${resultCodes(failing)}`,
        ...errorsInTheirWords(view, failing),
      ];
    },
    next: requestHealth,
  },
  variants: {
    partly: {
      when: isPartlyWorking,
      next: ({ view, nodes: [node = ''] }) => probeHealthOften(view, node),
      comparedWith: 'same-checks',
      title: '{suspect} returns malformed responses to some requests',
      firstCheck:
        'Send the health request to {suspect} twenty times, and read the responses that differ from the others. Then read its log at those moments.',
    },
  },
} as const satisfies FindingDefinition;

export const nodeCompletionsFail = {
  id: 'node-completions-fail',
  title: '{suspect} passes /health but every completion fails',
  severity: 'error',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck: 'Read the log of {suspect} at one failing completion: the same routes and providers work on other nodes.',
  detect: {
    component: 'node',
    where: (testCase, view) => failed(testCase) && isChat(testCase) && completesNothing(view, testCase.cell.node),
    explains: (match) => [
      ...failuresOfNodes(match).filter((testCase) => !isOfCheck(testCase, 'node-health', 'same-inventory')),
      ...cooldownsStarted(match),
      ...chatsFailingWithNodes(match),
      ...balancedReads(match),
      ...cacheReads(match),
    ],
    facts({ view, failures, cases }) {
      const failing = cases.filter(failed);
      return [
        fact`no completion through ${nodeNames(failing)} succeeded (${resultCodes(failing)})`,
        ...errorsInTheirWords(view, failing),
        fact`it fails over ${listed(failures, providerOf)}, which other nodes reach`,
      ];
    },
  },
  variants: {
    'one-provider': {
      when: ({ failures }) => distinctValues(failures, providerOf).length === 1,
      attribution: 'aliased',
      rivals: ({ failures, suspects }) => [[...suspects, ...distinctValues(failures, providerOf).map(providerSuspect)]],
    },
  },
  followsQuotedError: true,
} as const satisfies FindingDefinition;

export const nodeListingFails = {
  id: 'node-listing-fails',
  title: { one: '{suspect} fails GET {listing}', several: '{suspects} fail GET {listing}', all: 'Every node fails GET {listing}' },
  severity: 'error',
  layer: 'node',
  symptom: null,
  fix: 'infrastructure',
  firstCheck:
    "Request {listing} there, and read the node's log at that moment: one bad entry of a provider or rotation can break a whole listing.",
  detect: {
    component: 'node',
    codes: ['unexpected-status', 'garbage'],
    where: (testCase) => isOfCheck(testCase, 'node-models', 'same-inventory') && testCase.basis?.author === 'node',
    when: (match) =>
      match.failures.some((testCase) => failsRepeatedly(match.view, testCase)) &&
      match.cases.filter(isHealthProbe).some(passed) &&
      areAllFailures(match, match.cases.filter(failed)),
    explains: (match) => [...blockedCases(match), ...withoutPeers(match.view)],
    facts(match) {
      const paths = requestPaths(match);
      return [
        factIf(paths.length > 0, `requests for ${inFull(paths)} fail; no other test case fails there`),
        ...errorsInTheirWords(match.view, match.failures),
      ];
    },
  },
  values: { listing: (match) => requestPaths(match)[0] },
  followsQuotedError: true,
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
    where: ({ cell }) => cell.part === 'concurrent',
    // Such a node may write the response to another request into the shared cache, and may return one from there.
    explains: (match) => [...cacheReads(match), ...match.cases.filter(isCacheRead).filter(failed)],
    facts: ({ failures }) =>
      failures.map(
        (testCase) =>
          fact`a request of ${text(testCase, 'identity')} to ${testCase.cell.node} got the response to a request that ${text(testCase, 'whose')} sent to ${text(testCase, 'asked')} at the same time`,
      ),
  },
} as const satisfies FindingDefinition;

export const nodeProxyReturnsErrors = {
  id: 'node-proxy-returns-errors',
  title: {
    one: "Some requests to {suspect} get errors that are not in AISBF's format",
    several: "Requests to {suspects} get errors not in AISBF's format",
  },
  likely: [
    { cause: 'a proxy or sidecar in front of {suspects} makes the errors', check: "its log has them, and the node's access log does not" },
    { cause: 'a firewall or proxy near this machine makes them', check: "the same request succeeds from an application's machine" },
    { cause: "the node's own server or a middleware makes them", check: "the node's access log shows the same status" },
  ],
  severity: 'error',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck: 'Read the error log of the proxy in front of {suspect} (sidecar, nginx on its machine) at one of these errors.',
  variants: {
    'replaces-pages': {
      title: {
        one: 'A proxy in front of {suspect} replaces its error responses',
        several: 'Proxies in front of {suspects} replace their error responses',
      },
      firstCheck:
        "Switch the proxy's own error pages off for the API (nginx: `proxy_intercept_errors off`): clients need the JSON of the node.",
    },
    'closes-paths': {
      title: 'Proxies in front of the nodes close paths that checks need',
      severity: 'warning',
      layer: null,
      symptom: null,
      fix: 'harness',
      firstCheck: "Chats reach every node. To test the rest, declare the nodes' own ports, or open these paths to this machine: {paths}.",
    },
    'every-node': {
      title: 'A firewall or proxy in front of all nodes returns errors',
      layer: 'network',
      symptom: null,
      firstCheck:
        "Send one of the failing requests from an application's machine: if it passes there, a firewall blocks this machine or its requests. If not, read the log of what stands in front of the nodes.",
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
      firstCheck: 'Compare the client certificate under `tls` in the cluster file with the one that the balancer presents to the nodes.',
    },
  },
} as const satisfies FindingDefinition;
