import { partition, sumBy, union } from 'es-toolkit';
import { clientRateLimitIn, MIN_BURST } from '../../contracts/client-limits.js';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { httpExchanges } from '../../contracts/exchange.js';
import { httpResponseOf } from '../../contracts/http-response.js';
import { didNotPass, directCasesOn, isOfCheck, plural, probedNodesOf, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { destinationName } from '../../model/key.js';
import { pathRoot } from '../../model/path-root.js';
import { quoteResponses } from '../describe/quote-responses.js';
import { casesWithoutPeerNodes } from '../facts/consequences.js';
import { exchangesWith } from '../facts/gateway-responses.js';
import { isClientRateLimited } from '../facts/partial-failures.js';
import { nodeSuspect } from '../facts/suspects.js';
import { makeClaim } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';

// This rule finds rate limits and bans that hit this tool as a client. It returns claims, which are proposed findings.
// `view.seen` holds the recorded requests by key, and `view.cells` the test cases. An exchange is a request with its response (`http`) and
// the interpretation of that response (`reading`).

const BALANCER = 'balancer';
/** A node is reported only from this many rejections on. With fewer, the other nodes may just have stayed below the same limit. */
const MIN_REJECTIONS = 5;

/** Returns how often the request was rate-limited and sent again after a wait. */
const timesSlowed = (view: RunView, { request }: ExchangeWithResponse): number =>
  view.seen.get(request.key)?.admission?.limited?.times ?? 0;

/** True for a rate-limit response. The identity that tests the rate limit provokes such responses on purpose, so it does not count. */
const isLimit = ({ http, request }: ExchangeWithResponse): boolean =>
  clientRateLimitIn(http)?.isCertain === true && request.bearer.kind !== 'rate-limit';

const wasRateLimited = (view: RunView, exchange: ExchangeWithResponse): boolean => isLimit(exchange) || timesSlowed(view, exchange) > 0;

/** Returns the rate-limit rejections at a target, if the limit first allowed a burst that is large enough for an application. */
function limitedAt(view: RunView, target: string): readonly ExchangeWithResponse[] {
  const exchanges = exchangesWith(view, target);
  const firstLimitedIndex = exchanges.findIndex((exchange) => wasRateLimited(view, exchange));
  return firstLimitedIndex >= MIN_BURST ? exchanges.filter(isLimit) : [];
}

const endpointOf = ({ request: { method, path } }: ExchangeWithResponse): string => `${method} ${pathRoot(path)}`;

/** Returns the 403 responses of a ban: from some moment on, a gateway rejects even the requests that it let through before. */
function bannedAt(view: RunView, target: string): readonly ExchangeWithResponse[] {
  const [refused, served] = partition(exchangesWith(view, target), ({ http, reading }) => http.status === 403 && reading.isFromGateway);
  const lastServedMs = served.at(-1)?.fromMs ?? 0;
  const isAfterLastServed = ({ toMs }: ExchangeWithResponse): boolean => toMs >= lastServedMs;
  const servedEndpoints = new Set(served.map(endpointOf));
  const refusedAtServedEndpoints = refused.filter((exchange) => servedEndpoints.has(endpointOf(exchange)));
  const isBan = served.length >= MIN_BURST && refusedAtServedEndpoints.length > 1 && refusedAtServedEndpoints.every(isAfterLastServed);
  return isBan ? refused.filter(isAfterLastServed) : [];
}

/**
 * Returns the nodes' rate-limit responses that the balancer passed on. No initial burst is required here, because an earlier run may have
 * used up the quota of the balancer's address.
 */
function passedOnByBalancer(view: RunView): readonly ExchangeWithResponse[] {
  const allServedAtFirst = probedNodesOf(view).every((node) => limitedAt(view, node).length > 0);
  return allServedAtFirst
    ? exchangesWith(view, BALANCER).filter((exchange) => isLimit(exchange) && clientRateLimitIn(exchange.http)?.by === 'node')
    : [];
}

/** Returns one claim for all bans and rate limits. The limits of nodes count only if every node has one. */
function refusalClaims(view: RunView, everyNodeLimits: boolean): readonly Claim[] {
  const targets = [BALANCER, ...probedNodesOf(view)];
  const limited = everyNodeLimits
    ? union(
        targets.flatMap((target) => limitedAt(view, target)),
        passedOnByBalancer(view),
      )
    : limitedAt(view, BALANCER).filter(({ reading, http }) => reading.isFromGateway && http.servedBy === undefined);
  const refused = [...limited, ...targets.flatMap((target) => bannedAt(view, target))];
  if (refused.length === 0) return [];
  // A dashboard page does not show which component sent it. It counts as a refusal if it has the status and body of one.
  const bodies = new Set(refused.map(({ http }) => `${http.status} ${http.body}`));
  const pages = httpExchanges(view.seen.all()).filter(
    ({ reading, http }) => reading.author === 'unknown' && bodies.has(`${http?.status} ${http?.body}`),
  );
  const keys = new Set([...refused, ...pages].map(({ request }) => request.key));
  const failedForOtherReason = (key: string): boolean => {
    if (keys.has(key)) return false;
    const observation = view.seen.get(key);
    return observation?.outcome.kind === 'unanswered' || (httpResponseOf(observation)?.status ?? 0) >= 500;
  };
  const explains = view.cells.filter(didNotPass).filter(({ verdict }) => {
    const requestKeys = verdict.evidence;
    return requestKeys.some((key) => keys.has(key)) && !requestKeys.some(failedForOtherReason);
  });
  const hitsRoutes = explains.some((testCase) => isOfCheck(testCase, 'route-matrix'));
  // A limit that keeps declared routes from being tested has findings of its own.
  if (hitsRoutes && limited.length > 0) return [];
  return [
    makeClaim('client-refused', {
      finding: { id: 'client-refused', variant: hitsRoutes ? 'routes' : undefined },
      suspects: [{ factor: 'setting', level: 'client' }],
      facts: [
        `responses: ${quoteResponses(refused)}`,
        `${unique(refused.map(({ request }) => destinationName(request.to))).join(', ')}: this client was served at first, and refused after many requests`,
      ],
      // `casesWithoutPeerNodes` adds the comparisons that had no other node left to compare with.
      explains: [...explains, ...casesWithoutPeerNodes(view)],
    }),
  ];
}

/** Warns if exactly one node made the run slow down, and then served every request. */
function slowingNode(view: RunView, limitingNodes: readonly string[]): readonly Claim[] {
  const [node] = limitingNodes;
  if (node === undefined || limitingNodes.length > 1 || probedNodesOf(view).length < 2) return [];
  const times = sumBy(exchangesWith(view, node), (exchange) => timesSlowed(view, exchange));
  if (times < MIN_REJECTIONS || directCasesOn(view, node).some(isClientRateLimited)) return [];
  const facts = [`${node} rejected ${plural(times, 'request')} as too many, and served them at a slower pace; other nodes rejected none`];
  const finding = { id: 'node-rate-limits', variant: 'slows' } as const;
  const claim = makeClaim('client-refused', { finding, suspects: [nodeSuspect(node)], facts, explains: [] });
  // `standsAlone` reports the finding although no test case failed.
  return [{ ...claim, finding: { ...claim.finding, pattern: 'by-rate' }, standsAlone: true }];
}

/** Proposes findings for rate limits and bans that this run triggered with its own requests. */
export const clientRefused: Rule = {
  id: 'client-refused',
  propose(view) {
    const limiting = probedNodesOf(view).filter((node) => exchangesWith(view, node).some((exchange) => wasRateLimited(view, exchange)));
    return [...refusalClaims(view, limiting.length === probedNodesOf(view).length), ...slowingNode(view, limiting)];
  },
};
