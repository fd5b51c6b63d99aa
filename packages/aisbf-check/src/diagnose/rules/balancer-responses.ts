import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import {
  balancerReachCases,
  balancerReadsCase,
  casesOfCheck,
  dataFlag,
  directCasesOn,
  failedWith,
  isFailedCase,
  isPassedCase,
  probedNodesOf,
  sameChatOnEachNode,
  unique,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { failurePatternOf } from '../../patterns/failure-pattern.js';
import { type DetectedPattern, sampleOf } from '../../patterns/sample.js';
import { constantDelayFacts } from '../describe/balancer-text.js';
import { balancerLoopCommand, balancerReadLoopCommand, uncachedChatCommand } from '../describe/follow-up.js';
import { quoteResponses } from '../describe/quote-responses.js';
import { scopeFacts } from '../describe/scope-text.js';
import { classifyBalancerErrors, classifyNoUpstream, MIN_TIMEOUT_LIKE_WAIT_MS, saysNoUpstream } from '../facts/balancer-errors.js';
import { isBlockedByOtherFailure } from '../facts/consequences.js';
import { failsOnlyStreams, scopeOfErrors } from '../facts/failure-scope.js';
import { decisiveExchange, exchangesWith } from '../facts/gateway-responses.js';
import { brokenNodes } from '../facts/node-states.js';
import { balancerSuspect, nodeSuspect } from '../facts/suspects.js';
import type { ClaimParts } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';
import { claimAgainstBalancer } from './balancer-claim.js';

// The diagnosis rule for errors that the load balancer generates itself. It proposes claims (possible findings), each with evidence (`facts`)
// and a command for the user to run (`next`). In an exchange (a request with its response), `reading.isFromGateway` is true if a proxy made
// that response instead of AISBF. `balancerReadsCase` is the test case that evaluates the balancer's responses as a whole.

const BALANCER = 'balancer';
const TOO_MANY_REQUESTS = 429;
/** The check `request-size` covers this status, so this rule ignores it. */
const TOO_LARGE = 413;
/** Balancers use these statuses for rate limits, but also for other errors. */
const POSSIBLE_RATE_LIMIT_STATUSES: readonly number[] = [403, 503, 509, 529];
/** These statuses mean that the balancer timed out while it waited for a response. */
const TIMEOUT_STATUSES: readonly number[] = [408, 504, 524];

/** A duration counts as about as long as another if it reaches this fraction of it. */
const SIMILAR_DURATION_RATIO = 0.8;
/** Chats count as aborted by one time limit if the longest took at most this many times as long as the shortest. */
const MAX_ABORT_TIME_RATIO = 1.3;
/** A coincidence with a lower probability is not put down to chance. */
const SIGNIFICANCE_LEVEL = 0.05;
/** The most requests that a suggested command sends. */
const MAX_SUGGESTED_REQUESTS = 100;
/** A suggested command sends enough requests to show about this many errors. */
const WANTED_ERROR_COUNT = 4;
/** The number of requests for each node in a suggested command that pauses between requests. */
const PAUSED_REQUESTS_PER_NODE = 4;

const NODES_RESPOND_FACT = 'the nodes respond to the same requests when they are probed directly';

/** True if the node also fails when it is probed directly, with no response or the same status. The balancer then only relays that failure. */
function isRelayedFromNode(view: RunView, { http }: ExchangeWithResponse): boolean {
  const { servedBy } = http;
  const reached = servedBy?.node === undefined ? probedNodesOf(view) : [servedBy.node];
  const broken = brokenNodes(view);
  return reached.some(
    (node) =>
      broken.has(node) ||
      directCasesOn(view, node).some((testCase) => failedWith(testCase, 'no-answer')) ||
      exchangesWith(view, node).some((direct) => direct.reading.isFromGateway && direct.http.status === http.status),
  );
}

/** Returns the test cases through the balancer that failed or were blocked because of these responses. */
function casesFailedBy(view: RunView, errors: readonly ExchangeWithResponse[]): readonly JudgedCase[] {
  const keys = new Set(errors.map(({ request }) => request.key));
  const responses = balancerReadsCase(view);
  const chats = [...casesOfCheck(view, 'route-matrix'), ...casesOfCheck(view, 'streaming')].filter((testCase) => {
    const [decisiveRequestKey = ''] = testCase.verdict.evidence;
    const isFailedOrBlocked = isFailedCase(testCase) || isBlockedByOtherFailure(testCase);
    return testCase.cell.entry === BALANCER && isFailedOrBlocked && keys.has(decisiveRequestKey);
  });
  const includesResponsesCase =
    responses !== undefined && failedWith(responses, 'balancer-failed') && responses.verdict.evidence.some((key) => keys.has(key));
  // While the balancer generates errors, too few requests may get through to reach every node.
  return [...chats, ...(includesResponsesCase ? [responses] : []), ...balancerReachCases(view).filter(isBlockedByOtherFailure)];
}

/** All responses through the balancer in their order, and the errors among them that did not come from AISBF. */
interface BalancerTraffic {
  readonly all: readonly ExchangeWithResponse[];
  readonly errors: readonly ExchangeWithResponse[];
}

function trafficThroughBalancer(view: RunView): BalancerTraffic {
  const responses = balancerReadsCase(view);
  // If the balancer blocks some paths on purpose, only chats show what applications get.
  const isForChats = responses !== undefined && dataFlag(responses, 'isRootClosed');
  const all = exchangesWith(view, BALANCER).filter(({ request }) => !isForChats || request.method === 'POST');
  const errors = all.filter(({ reading, http }) => reading.isFromGateway && http.status >= 400 && http.status !== TOO_LARGE);
  return { all, errors };
}

/** Says how many responses were errors, and quotes their messages. */
const errorShareFact = ({ all }: BalancerTraffic, errors: readonly ExchangeWithResponse[]): string =>
  `${errors.length} of ${all.length} responses through the balancer are errors that did not come from AISBF: ${quoteResponses(errors)}`;

/** Returns a claim against the balancer if the errors made a test case fail, and otherwise no claim. */
const claimIfAnyFailed = (
  view: RunView,
  errors: readonly ExchangeWithResponse[],
  parts: Pick<ClaimParts, 'finding' | 'facts'> & Partial<Omit<ClaimParts, 'finding'>>,
) => {
  const explains = casesFailedBy(view, errors);
  return explains.some(isFailedCase)
    ? [claimAgainstBalancer('balancer-responses', view, { comparedWith: 'same-checks', explains, ...parts })]
    : [];
};

const patternOfErrors = (all: readonly ExchangeWithResponse[], errors: readonly ExchangeWithResponse[]): DetectedPattern | undefined =>
  failurePatternOf(all.map((one) => sampleOf(one, errors.includes(one))));

/** Returns the 429 responses, and the other rejections whose timing fits a rate limit. */
function rateLimited({ all, errors }: BalancerTraffic): readonly ExchangeWithResponse[] {
  const explicit = errors.filter(({ http }) => http.status === TOO_MANY_REQUESTS);
  const other = POSSIBLE_RATE_LIMIT_STATUSES.flatMap((status) => {
    const rejected = errors.filter((one) => one.http.status === status);
    return rejected.length > 0 && patternOfErrors(all, rejected)?.pattern === 'by-rate' ? rejected : [];
  });
  return [...explicit, ...other];
}

/** Returns enough requests to trigger a rate limit again: twice as many as it accepted in this run, and 10 more. */
const requestsToTriggerLimit = (acceptedCount: number): number => Math.min(MAX_SUGGESTED_REQUESTS, 2 * acceptedCount + 10);

function rateLimitClaims(view: RunView, traffic: BalancerTraffic, errors: readonly ExchangeWithResponse[]): readonly Claim[] {
  const [firstError] = errors;
  if (firstError === undefined) return [];
  const acceptedCount = traffic.all.findIndex((exchange) => errors.includes(exchange));
  const statuses = unique(errors.map(({ http }) => http.status)).join(', ');
  return claimIfAnyFailed(view, errors, {
    finding: { id: 'balancer-rate-limits', values: { status: statuses } },
    facts: [errorShareFact(traffic, errors), 'no node rejected a request this way when it was probed directly'],
    next: balancerLoopCommand(view, requestsToTriggerLimit(acceptedCount)),
  });
}

/** A chat that failed at the balancer, and the longest time that a node needed to complete the same chat. */
interface AbortedChat {
  readonly exchange: ExchangeWithResponse;
  readonly directMs: number;
}

function abortedChats(view: RunView, errors: readonly ExchangeWithResponse[]): readonly AbortedChat[] {
  return casesFailedBy(view, errors).flatMap((testCase) => {
    const exchange = testCase.cell.route === undefined ? undefined : decisiveExchange(view, testCase);
    if (exchange === undefined) return [];
    const completedDirectly = sameChatOnEachNode(view, testCase).filter(isPassedCase);
    const directTimesMs = completedDirectly.flatMap((chat) => decisiveExchange(view, chat)?.tookMs ?? []);
    return directTimesMs.length === 0 ? [] : [{ exchange, directMs: Math.max(...directTimesMs) }];
  });
}

const formatRangeMs = (values: readonly number[]): string => {
  const [least, most] = [Math.min(...values), Math.max(...values)];
  return least === most ? `${least} ms` : `${least} to ${most} ms`;
};

/**
 * Returns the chats that the balancer aborted at a time when the nodes would still have been working on them. A status other than a time-out
 * status counts only if several chats were aborted after about the same time, and no slower request succeeded.
 */
function timedOutChats(view: RunView, { all, errors }: BalancerTraffic): readonly AbortedChat[] {
  const late = abortedChats(view, errors).filter(({ exchange, directMs }) => {
    // An error which says that no node is available is no time-out.
    if (saysNoUpstream(exchange)) return false;
    return exchange.tookMs >= MIN_TIMEOUT_LIKE_WAIT_MS && directMs >= SIMILAR_DURATION_RATIO * exchange.tookMs;
  });
  const explicit = late.filter(({ exchange }) => TIMEOUT_STATUSES.includes(exchange.http.status));
  if (explicit.length > 0 || late.length < 2) return explicit;
  const times = late.map(({ exchange }) => exchange.tookMs);
  const [least, most] = [Math.min(...times), Math.max(...times)];
  const longest = Math.max(0, ...all.filter((one) => !errors.includes(one)).map(({ tookMs }) => tookMs));
  const haveSimilarTimes = most <= MAX_ABORT_TIME_RATIO * least;
  const noSlowerRequestSucceeded = longest <= least;
  const nodesNeedLonger = late.every(({ directMs }) => directMs >= least);
  return haveSimilarTimes && noSlowerRequestSucceeded && nodesNeedLonger ? late : [];
}

/** Returns the errors with the same status and a similar delay as the timed-out chats. One time limit causes all of them. */
function errorsOfSameTimeout(errors: readonly ExchangeWithResponse[], late: readonly AbortedChat[]): readonly ExchangeWithResponse[] {
  const limitMs = Math.min(...late.map(({ exchange }) => exchange.tookMs));
  const statuses = new Set(late.map(({ exchange }) => exchange.http.status));
  return errors.filter(({ http, tookMs }) => statuses.has(http.status) && tookMs >= SIMILAR_DURATION_RATIO * limitMs);
}

function timeoutClaims(
  view: RunView,
  traffic: BalancerTraffic,
  late: readonly AbortedChat[],
  errors: readonly ExchangeWithResponse[],
): readonly Claim[] {
  const [first] = late;
  if (first === undefined) return [];
  const gaveUpMs = errors.map(({ tookMs }) => tookMs);
  return claimIfAnyFailed(view, errors, {
    finding: { id: 'balancer-times-out' },
    facts: [
      errorShareFact(traffic, errors),
      `these errors came after ${formatRangeMs(gaveUpMs)}; nodes complete the same chats after ${formatRangeMs(late.map(({ directMs }) => directMs))}`,
    ],
    next: uncachedChatCommand(view, first.exchange.request),
  });
}

/** Returns the node whose requests got all the errors, unless chance explains that. The link to that node is then the suspect. */
function nodeWithAllErrors({ all }: BalancerTraffic, errors: readonly ExchangeWithResponse[]): string | undefined {
  const [node, ...others] = unique(errors.map(({ http }) => http.servedBy?.node));
  const nodeTrafficShare = all.filter(({ http }) => http.servedBy?.node === node).length / all.length;
  const probabilityByChance = nodeTrafficShare ** errors.length;
  return others.length === 0 && probabilityByChance < SIGNIFICANCE_LEVEL ? node : undefined;
}

/** Returns a command that reproduces the errors. It repeats a request that really failed, because a filter may block only some paths. */
function reproduceCommand(view: RunView, failedRequest: HttpRequest, reads: readonly HttpRequest[], times: number): string {
  const read = reads.find(({ path }) => path === view.ctx.contract.endpoints.root.path) ?? reads[0];
  if (read === undefined) return uncachedChatCommand(view, failedRequest);
  return balancerReadLoopCommand(view, read, times);
}

function variantOfServerErrors(errors: readonly ExchangeWithResponse[], pauseMs: number | undefined, node: string | undefined) {
  if (errors.some(saysNoUpstream)) return classifyNoUpstream(errors);
  if (pauseMs) return 'after-pauses';
  return node === undefined ? undefined : 'one-upstream';
}

/** Returns the claim for the errors that come from neither a rate limit nor a time-out. */
function otherErrorClaims(view: RunView, traffic: BalancerTraffic, errors: readonly ExchangeWithResponse[]): readonly Claim[] {
  const [first] = errors;
  if (first === undefined) return [];
  const isPartial = traffic.all.some(({ reading }) => !reading.isFromGateway);
  const isRejection = errors.every(({ http }) => http.status < 500);
  const reads = errors.filter(({ request }) => request.method === 'GET').map(({ request }) => request);
  const errorRate = errors.length / traffic.all.length;
  const node = nodeWithAllErrors(traffic, errors);
  const errorPattern = patternOfErrors(
    traffic.all.filter(({ http }) => node === undefined || http.servedBy?.node === node),
    errors,
  );
  // If errors occur only after the connection was idle, this is the length of that pause.
  const pauseMs = errorPattern?.pattern === 'after-idling' && !isRejection ? errorPattern.limit : undefined;
  // The scope says which kinds of request get the errors, such as streams only.
  const scope = scopeOfErrors(errors, traffic.all);
  return claimIfAnyFailed(view, errors, {
    finding: isPartial
      ? {
          id: 'balancer-returns-errors',
          variant: isRejection ? 'rejects' : variantOfServerErrors(errors, pauseMs, node),
          refinement: failsOnlyStreams(scope) ? 'streams' : undefined,
        }
      : { id: 'balancer-fails', variant: isRejection ? 'rejects' : 'every-request', refinement: classifyBalancerErrors(errors, scope) },
    suspects: [balancerSuspect, ...(node === undefined ? [] : [nodeSuspect(node)])],
    facts: [
      errorShareFact(traffic, errors),
      // Mentions it if the errors all came after a similar delay.
      ...constantDelayFacts(errors),
      ...scopeFacts(scope),
      ...(node ? [`all of them on requests that it sent to ${node}`] : []),
      NODES_RESPOND_FACT,
    ],
    next: pauseMs
      ? balancerLoopCommand(view, PAUSED_REQUESTS_PER_NODE * probedNodesOf(view).length, Math.ceil((2 * pauseMs) / 1000))
      : reproduceCommand(view, first.request, reads, Math.min(MAX_SUGGESTED_REQUESTS, Math.ceil(WANTED_ERROR_COUNT / errorRate))),
  });
}

/** Proposes findings for errors that the balancer generates itself: rate limits, time-outs that are too short, and other failures. */
export const balancerResponses: Rule = {
  id: 'balancer-responses',
  propose(view) {
    const responses = balancerReadsCase(view);
    // Undeclared upstreams have a separate finding.
    if (responses !== undefined && failedWith(responses, 'unknown-upstream')) return [];
    const traffic = trafficThroughBalancer(view);
    if (traffic.errors.length === 0) return [];
    const limited = rateLimited(traffic);
    const others = traffic.errors.filter((one) => !limited.includes(one));
    const late = timedOutChats(view, { all: traffic.all, errors: others });
    const timeouts = errorsOfSameTimeout(others, late);
    return [
      ...rateLimitClaims(
        view,
        traffic,
        limited.filter((one) => !isRelayedFromNode(view, one)),
      ),
      ...timeoutClaims(view, traffic, late, timeouts),
      ...otherErrorClaims(
        view,
        traffic,
        others.filter((one) => !timeouts.includes(one) && !isRelayedFromNode(view, one)),
      ),
    ];
  },
};
