import { uniq } from 'es-toolkit';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { areInterceptedByGateway } from '../../contracts/exchange.js';
import {
  dataNumber,
  directCasesOn,
  directChats,
  failedWith,
  isFailedCase,
  isPassedCase,
  mapByKnownKey,
  probedNodesOf,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { pathRoot } from '../../model/path-root.js';
import { makeClaim } from '../claims/make-claim.js';
import {
  balancerChatsExplainedBy,
  balancerReadsExplainedBy,
  casesWithoutPeerNodes,
  isBlockedByOtherFailure,
} from '../facts/consequences.js';
import { mostFrequentResponse } from '../facts/error-responses.js';
import { decisiveExchange, exchangesWith } from '../facts/exchanges.js';
import { scopeOfErrors } from '../facts/failure-scope.js';
import { nodeSuspect, wholeClusterSuspect } from '../facts/suspects.js';
import { scopeFacts } from '../phrases/scope-text.js';
import type { Claim, Rule } from '../rule.js';

/** Body size limits and rate limits have separate findings. */
const LIMIT_STATUSES: readonly number[] = [413, 429];

/** AISBF's own HTTP server sends this body at its concurrency limit. It is no proxy error, even if the server's header is missing. */
const OVERLOAD_BODY = 'Service Unavailable';

const isProxyError = ({ reading, http }: ExchangeWithResponse): boolean =>
  reading.isFromGateway && !LIMIT_STATUSES.includes(http.status) && http.body.trim() !== OVERLOAD_BODY;

/** Returns the test cases that failed because of a proxy's error. If the sender is unknown, the status must equal one in `errors`. */
function casesFailedBy(view: RunView, errors: readonly ExchangeWithResponse[], cases: readonly JudgedCase[]): readonly JudgedCase[] {
  const statuses = new Set(errors.map(({ http }) => http.status));
  return cases.filter((judged) => {
    if (!isFailedCase(judged)) return false;
    const exchange = decisiveExchange(view, judged);
    return exchange === undefined ? statuses.has(dataNumber(judged, 'status')) : isProxyError(exchange);
  });
}

const proxyFailuresOn = (view: RunView, node: string): readonly JudgedCase[] =>
  casesFailedBy(view, exchangesWith(view, node).filter(isProxyError), directCasesOn(view, node));

/** Returns the paths that proxies block on purpose while chats reach every node. The list is empty if the proxies cause any other error. */
function blockedPaths(view: RunView, nodes: readonly string[]): readonly string[] {
  const isChat = ({ request }: ExchangeWithResponse): boolean => request.path.endsWith('/chat/completions');
  // Requests with an oversized body (`bodyBytes`) are left out. A node may close the connection on them, and the proxy then returns 502.
  const regularExchanges = nodes.flatMap((node) => exchangesWith(view, node)).filter(({ request }) => request.bodyBytes === undefined);
  const failingPaths = [...mapByKnownKey(regularExchanges, ({ request }) => request.path)].filter(([, exchanges]) =>
    exchanges.some(isProxyError),
  );
  const isOnPurpose = failingPaths.every(([, exchanges]) => areInterceptedByGateway(exchanges) && !exchanges.some(isChat));
  const chatsReachNodes = regularExchanges.some(isChat) && !directChats(view).some((chat) => failedWith(chat, 'no-answer'));
  if (!isOnPurpose || !chatsReachNodes) return [];
  return uniq(failingPaths.map(([path]) => pathRoot(path)));
}

/** nginx says this to a client whose certificate is missing or invalid. */
const CLIENT_CERTIFICATE_ERROR = /No required SSL certificate|The SSL certificate error/;

function refinementFor(errorsByProxy: readonly (readonly ExchangeWithResponse[])[]): 'success-page' | 'client-certificate' | undefined {
  const responses = errorsByProxy.flatMap((errors) => mostFrequentResponse(errors) ?? []);
  if (responses.some(({ status }) => status === 200)) return 'success-page';
  return responses.some(({ quotation = '' }) => CLIENT_CERTIFICATE_ERROR.test(quotation)) ? 'client-certificate' : undefined;
}

/** Makes one claim for proxy errors on every node. The cause is a shared firewall or proxy, or one that blocks this machine. */
function claimForEveryNode(view: RunView, nodes: readonly string[]): Claim {
  const errors = [...nodes, 'balancer'].flatMap((target) => exchangesWith(view, target)).filter(isProxyError);
  const blocked = blockedPaths(view, nodes);
  const refinement = refinementFor([errors]);
  return makeClaim('node-proxy', {
    finding:
      blocked.length === 0
        ? { id: 'node-proxy-returns-errors', variant: 'every-node', refinement }
        : { id: 'node-proxy-returns-errors', variant: 'closes-paths', refinement, values: { paths: blocked.join(', ') } },
    suspects: [blocked.length === 0 ? wholeClusterSuspect : { factor: 'setting', level: 'nodes' }],
    facts: [],
    explains: [
      ...casesFailedBy(view, errors, view.cases),
      ...view.cases.filter(isBlockedByOtherFailure),
      ...casesWithoutPeerNodes(view),
      ...balancerReadsExplainedBy(view, nodes),
    ],
    comparedWith: 'same-checks',
  });
}

const requestAndStatusKey = ({ request: { method, path, bearer }, http }: ExchangeWithResponse): string =>
  JSON.stringify([method, path, bearer, http.status]);

/** True if other nodes return the same statuses to the same requests. The proxy then only replaces the error pages. */
function replacesOnlyPages(view: RunView, nodes: readonly string[]): boolean {
  const otherNodes = probedNodesOf(view).filter((node) => !nodes.includes(node));
  const seenOnOtherNodes = new Set(otherNodes.flatMap((node) => exchangesWith(view, node).map(requestAndStatusKey)));
  const proxyErrors = nodes.flatMap((node) => exchangesWith(view, node)).filter(isProxyError);
  return proxyErrors.every((error) => seenOnOtherNodes.has(requestAndStatusKey(error)));
}

export const nodeProxy: Rule = {
  id: 'node-proxy',
  propose(view): readonly Claim[] {
    const probedNodes = probedNodesOf(view);
    if (probedNodes.length > 1 && probedNodes.every((node) => proxyFailuresOn(view, node).length > 0))
      return [claimForEveryNode(view, probedNodes)];
    const affectedNodes = probedNodes.filter(
      (node) => directCasesOn(view, node).some(isPassedCase) && proxyFailuresOn(view, node).length > 0,
    );
    if (affectedNodes.length === 0) return [];
    const refinement = refinementFor(affectedNodes.map((node) => exchangesWith(view, node).filter(isProxyError)));
    return [
      makeClaim('node-proxy', {
        finding: {
          id: 'node-proxy-returns-errors',
          variant: replacesOnlyPages(view, affectedNodes) ? 'replaces-pages' : undefined,
          refinement,
        },
        suspects: affectedNodes.map(nodeSuspect),
        facts: affectedNodes.flatMap((node) =>
          scopeFacts(view, node, scopeOfErrors(exchangesWith(view, node).filter(isProxyError), exchangesWith(view, node))),
        ),
        explains: [
          ...affectedNodes.flatMap((node) => [
            ...proxyFailuresOn(view, node),
            ...directCasesOn(view, node).filter(isBlockedByOtherFailure),
            ...balancerChatsExplainedBy(view, node, (judged) => failedWith(judged, 'gateway-error')),
          ]),
          ...balancerReadsExplainedBy(view, affectedNodes),
        ],
        comparedWith: 'same-checks',
      }),
    ];
  },
};
