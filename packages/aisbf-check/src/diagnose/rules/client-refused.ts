import { partition, sumBy, union, uniq } from 'es-toolkit';
import { clientRateLimitIn, MIN_BURST } from '../../contracts/client-limits.js';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { httpExchanges } from '../../contracts/exchange.js';
import { httpResponseOf } from '../../contracts/http-response.js';
import { didNotPass, directCasesOn, isOfCheck, probedNodesOf } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { destinationName } from '../../model/key.js';
import { pathRoot } from '../../model/path-root.js';
import { plural } from '../../model/plural.js';
import { makeClaim } from '../claims/make-claim.js';
import { casesWithoutPeerNodes } from '../facts/consequences.js';
import { exchangesWith } from '../facts/exchanges.js';
import { isClientRateLimited } from '../facts/partial-failures.js';
import { nodeSuspect } from '../facts/suspects.js';
import { quoteResponses } from '../phrases/quote-responses.js';
import type { Claim, Rule } from '../rule.js';

const BALANCER = 'balancer';
/** A node is reported only after this many rejections. With fewer, the other nodes may have the same limit and just not have reached it. */
const MIN_REJECTIONS = 5;

/** Returns how often the request was rate-limited and sent again after a wait. */
const retryCountOf = (view: RunView, { request }: ExchangeWithResponse): number =>
  view.responses.get(request.key)?.admission?.limited?.times ?? 0;

/** True for a rate-limit response. The identity that tests the rate limit provokes such responses on purpose, so it does not count. */
const isRateLimitResponse = ({ http, request }: ExchangeWithResponse): boolean =>
  clientRateLimitIn(http)?.isCertain === true && request.bearer.kind !== 'rate-limit';

const wasRateLimited = (view: RunView, exchange: ExchangeWithResponse): boolean =>
  isRateLimitResponse(exchange) || retryCountOf(view, exchange) > 0;

/** Returns a target's rate-limit rejections. A limit that allowed fewer than `MIN_BURST` requests is left out: it also hits applications. */
function rateLimitRejectionsAt(view: RunView, target: string): readonly ExchangeWithResponse[] {
  const exchanges = exchangesWith(view, target);
  const firstLimitedIndex = exchanges.findIndex((exchange) => wasRateLimited(view, exchange));
  return firstLimitedIndex >= MIN_BURST ? exchanges.filter(isRateLimitResponse) : [];
}

const endpointOf = ({ request: { method, path } }: ExchangeWithResponse): string => `${method} ${pathRoot(path)}`;

/** Returns the 403 responses of a ban: from some moment on, a gateway rejects even the requests that it let through before. */
function banRejectionsAt(view: RunView, target: string): readonly ExchangeWithResponse[] {
  const [rejected, served] = partition(exchangesWith(view, target), ({ http, reading }) => http.status === 403 && reading.isFromGateway);
  const lastServedMs = served.at(-1)?.fromMs ?? 0;
  const isAfterLastServed = ({ toMs }: ExchangeWithResponse): boolean => toMs >= lastServedMs;
  const servedEndpoints = new Set(served.map(endpointOf));
  const rejectedAtServedEndpoints = rejected.filter((exchange) => servedEndpoints.has(endpointOf(exchange)));
  const isBan = served.length >= MIN_BURST && rejectedAtServedEndpoints.length > 1 && rejectedAtServedEndpoints.every(isAfterLastServed);
  return isBan ? rejected.filter(isAfterLastServed) : [];
}

/**
 * Returns the nodes' rate-limit responses that the balancer passed on. The balancer may have been limited from its first request,
 * because an earlier run may have used up the quota of the balancer's address.
 */
function passedOnByBalancer(view: RunView): readonly ExchangeWithResponse[] {
  const everyNodeAllowedBurst = probedNodesOf(view).every((node) => rateLimitRejectionsAt(view, node).length > 0);
  return everyNodeAllowedBurst
    ? exchangesWith(view, BALANCER).filter((exchange) => isRateLimitResponse(exchange) && clientRateLimitIn(exchange.http)?.by === 'node')
    : [];
}

/** Returns one claim for all bans and rate limits. The limits of nodes count only if every node has one. */
function rejectionClaims(view: RunView, isLimitOnEveryNode: boolean): readonly Claim[] {
  const targets = [BALANCER, ...probedNodesOf(view)];
  const rateLimitRejections = isLimitOnEveryNode
    ? union(
        targets.flatMap((target) => rateLimitRejectionsAt(view, target)),
        passedOnByBalancer(view),
      )
    : rateLimitRejectionsAt(view, BALANCER).filter(({ reading, http }) => reading.isFromGateway && http.servedBy === undefined);
  const rejections = [...rateLimitRejections, ...targets.flatMap((target) => banRejectionsAt(view, target))];
  if (rejections.length === 0) return [];
  // A dashboard page does not show which component sent it. Such a page counts if its status and body equal those of a rejection.
  const rejectionTexts = new Set(rejections.map(({ http }) => `${http.status} ${http.body}`));
  const rejectedPages = httpExchanges(view.responses.all()).filter(
    ({ reading, http }) => reading.author === 'unknown' && rejectionTexts.has(`${http?.status} ${http?.body}`),
  );
  const rejectedKeys = new Set([...rejections, ...rejectedPages].map(({ request }) => request.key));
  const failedForOtherReason = (key: string): boolean => {
    if (rejectedKeys.has(key)) return false;
    const observation = view.responses.get(key);
    return observation?.outcome.kind === 'unanswered' || (httpResponseOf(observation)?.status ?? 0) >= 500;
  };
  const explains = view.cases.filter(didNotPass).filter(({ result }) => {
    const requestKeys = result.evidence;
    return requestKeys.some((key) => rejectedKeys.has(key)) && !requestKeys.some(failedForOtherReason);
  });
  const hitsRoutes = explains.some((judged) => isOfCheck(judged, 'route-matrix'));
  // A limit that keeps declared routes from being tested has findings of its own.
  if (hitsRoutes && rateLimitRejections.length > 0) return [];
  return [
    makeClaim('client-refused', {
      finding: { id: 'client-refused', variant: hitsRoutes ? 'routes' : undefined },
      suspects: [{ factor: 'setting', level: 'client' }],
      facts: [
        `responses: ${quoteResponses(rejections)}`,
        `${uniq(rejections.map(({ request }) => destinationName(request.to))).join(', ')}: this client was served at first, and refused after many requests`,
      ],
      explains: [...explains, ...casesWithoutPeerNodes(view)],
    }),
  ];
}

/** Warns if exactly one node made the run slow down, and then served every request. */
function slowingNodeClaims(view: RunView, limitingNodes: readonly string[]): readonly Claim[] {
  const [node] = limitingNodes;
  if (node === undefined || limitingNodes.length > 1 || probedNodesOf(view).length < 2) return [];
  const retryCount = sumBy(exchangesWith(view, node), (exchange) => retryCountOf(view, exchange));
  if (retryCount < MIN_REJECTIONS || directCasesOn(view, node).some(isClientRateLimited)) return [];
  const facts = [
    `${node} rejected ${plural(retryCount, 'request')} as too many, and served them at a slower pace; other nodes rejected none`,
  ];
  const finding = { id: 'node-rate-limits', variant: 'slows' } as const;
  const claim = makeClaim('client-refused', { finding, suspects: [nodeSuspect(node)], facts, explains: [] });
  return [{ ...claim, finding: { ...claim.finding, pattern: 'by-rate' }, standsAlone: true }];
}

export const clientRefused: Rule = {
  id: 'client-refused',
  propose(view) {
    const limitingNodes = probedNodesOf(view).filter((node) =>
      exchangesWith(view, node).some((exchange) => wasRateLimited(view, exchange)),
    );
    return [...rejectionClaims(view, limitingNodes.length === probedNodesOf(view).length), ...slowingNodeClaims(view, limitingNodes)];
  },
};
