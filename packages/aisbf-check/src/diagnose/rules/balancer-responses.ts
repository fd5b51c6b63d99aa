import { uniq } from 'es-toolkit';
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
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { failurePatternOf } from '../../patterns/failure-pattern.js';
import { type DetectedPattern, sampleOf } from '../../patterns/sample.js';
import type { ClaimParts } from '../claims/make-claim.js';
import { classifyBalancerErrors, classifyNoUpstream, MIN_TIMEOUT_LIKE_WAIT_MS, saysNoUpstream } from '../facts/balancer-errors.js';
import { isBlockedByOtherFailure } from '../facts/consequences.js';
import { decisiveExchange, exchangesWith } from '../facts/exchanges.js';
import { failsOnlyStreams, scopeOfErrors } from '../facts/failure-scope.js';
import { brokenNodes } from '../facts/node-states.js';
import { balancerSuspect, nodeSuspect } from '../facts/suspects.js';
import { constantDelayFacts, degradedHealthFacts } from '../phrases/balancer-text.js';
import { balancerLoopCommand, balancerReadLoopCommand } from '../phrases/follow-up.js';
import { uncachedChatCommand } from '../phrases/safe-commands.js';
import { scopeFacts } from '../phrases/scope-text.js';
import type { Claim, Rule } from '../rule.js';
import { claimAgainstBalancer } from './balancer-claim.js';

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
const MAX_SUGGESTED_REQUESTS = 100;
/** A suggested command sends enough requests to show about this many errors. */
const WANTED_ERROR_COUNT = 4;
/** The number of requests for each node in a suggested command that pauses between requests. */
const PAUSED_REQUESTS_PER_NODE = 4;

/** True if the node also fails when it is probed directly, with no response or the same status. The balancer then only relays that failure. */
function isRelayedFromNode(view: RunView, { http }: ExchangeWithResponse): boolean {
  const { servedBy } = http;
  const candidateNodes = servedBy?.node === undefined ? probedNodesOf(view) : [servedBy.node];
  const broken = brokenNodes(view);
  return candidateNodes.some(
    (node) =>
      broken.has(node) ||
      directCasesOn(view, node).some((judged) => failedWith(judged, 'no-answer')) ||
      exchangesWith(view, node).some((direct) => direct.reading.isFromGateway && direct.http.status === http.status),
  );
}

function casesFailedBy(view: RunView, errors: readonly ExchangeWithResponse[]): readonly JudgedCase[] {
  const errorRequestKeys = new Set(errors.map(({ request }) => request.key));
  const summaryCase = balancerReadsCase(view);
  const chats = [...casesOfCheck(view, 'route-matrix'), ...casesOfCheck(view, 'streaming')].filter((judged) => {
    const [decisiveRequestKey = ''] = judged.result.evidence;
    const isFailedOrBlocked = isFailedCase(judged) || isBlockedByOtherFailure(judged);
    return judged.test.entry === BALANCER && isFailedOrBlocked && errorRequestKeys.has(decisiveRequestKey);
  });
  const includesSummaryCase =
    summaryCase !== undefined &&
    failedWith(summaryCase, 'balancer-failed') &&
    summaryCase.result.evidence.some((key) => errorRequestKeys.has(key));
  // While the balancer generates errors, too few requests may get through to reach every node.
  return [...chats, ...(includesSummaryCase ? [summaryCase] : []), ...balancerReachCases(view).filter(isBlockedByOtherFailure)];
}

/** All responses through the balancer in their order, and the errors among them that did not come from AISBF. */
interface BalancerTraffic {
  readonly all: readonly ExchangeWithResponse[];
  readonly errors: readonly ExchangeWithResponse[];
}

function trafficThroughBalancer(view: RunView): BalancerTraffic {
  const summaryCase = balancerReadsCase(view);
  // `isRootClosed` means that the balancer blocks some paths on purpose. Only chats (POST) then show what applications get.
  const countsOnlyChats = summaryCase !== undefined && dataFlag(summaryCase, 'isRootClosed');
  const all = exchangesWith(view, BALANCER).filter(({ request }) => !countsOnlyChats || request.method === 'POST');
  const errors = all.filter(({ reading, http }) => reading.isFromGateway && http.status >= 400 && http.status !== TOO_LARGE);
  return { all, errors };
}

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
  failurePatternOf(all.map((exchange) => sampleOf(exchange, errors.includes(exchange))));

/** Returns the 429 responses, and the other rejections whose timing fits a rate limit. */
function rateLimitErrors({ all, errors }: BalancerTraffic): readonly ExchangeWithResponse[] {
  const explicit = errors.filter(({ http }) => http.status === TOO_MANY_REQUESTS);
  const inferred = POSSIBLE_RATE_LIMIT_STATUSES.flatMap((status) => {
    const rejected = errors.filter((exchange) => exchange.http.status === status);
    return rejected.length > 0 && patternOfErrors(all, rejected)?.pattern === 'by-rate' ? rejected : [];
  });
  return [...explicit, ...inferred];
}

/** Returns enough requests to trigger a rate limit again: twice as many as it accepted in this run, and 10 more. */
const requestsToTriggerLimit = (acceptedCount: number): number => Math.min(MAX_SUGGESTED_REQUESTS, 2 * acceptedCount + 10);

function rateLimitClaims(view: RunView, traffic: BalancerTraffic, errors: readonly ExchangeWithResponse[]): readonly Claim[] {
  const [firstError] = errors;
  if (firstError === undefined) return [];
  const acceptedCount = traffic.all.findIndex((exchange) => errors.includes(exchange));
  const statuses = uniq(errors.map(({ http }) => http.status)).join(', ');
  return claimIfAnyFailed(view, errors, {
    finding: { id: 'balancer-rate-limits', values: { status: statuses } },
    facts: [],
    next: balancerLoopCommand(view, requestsToTriggerLimit(acceptedCount)),
  });
}

/** A chat that failed at the balancer, and the longest time that a node needed to complete the same chat. */
interface AbortedChat {
  readonly exchange: ExchangeWithResponse;
  readonly directMs: number;
}

function abortedChats(view: RunView, errors: readonly ExchangeWithResponse[]): readonly AbortedChat[] {
  return casesFailedBy(view, errors).flatMap((judged) => {
    const exchange = judged.test.route === undefined ? undefined : decisiveExchange(view, judged);
    if (exchange === undefined) return [];
    const completedDirectly = sameChatOnEachNode(view, judged).filter(isPassedCase);
    const directTimesMs = completedDirectly.flatMap((chat) => decisiveExchange(view, chat)?.tookMs ?? []);
    return directTimesMs.length === 0 ? [] : [{ exchange, directMs: Math.max(...directTimesMs) }];
  });
}

const formatRangeMs = (values: readonly number[]): string => {
  const [least, most] = [Math.min(...values), Math.max(...values)];
  return least === most ? `${least} ms` : `${least} to ${most} ms`;
};

/**
 * Returns the chats that the balancer aborted while the nodes would still have been working on them. A time-out status proves this directly.
 * Any other status counts only if several chats were aborted after about the same time, and no slower request succeeded.
 */
function timedOutChats(view: RunView, { all, errors }: BalancerTraffic): readonly AbortedChat[] {
  const abortedEarly = abortedChats(view, errors).filter(({ exchange, directMs }) => {
    // An error which says that no node is available is no time-out.
    if (saysNoUpstream(exchange)) return false;
    return exchange.tookMs >= MIN_TIMEOUT_LIKE_WAIT_MS && directMs >= SIMILAR_DURATION_RATIO * exchange.tookMs;
  });
  const withTimeoutStatus = abortedEarly.filter(({ exchange }) => TIMEOUT_STATUSES.includes(exchange.http.status));
  if (withTimeoutStatus.length > 0 || abortedEarly.length < 2) return withTimeoutStatus;
  const abortTimesMs = abortedEarly.map(({ exchange }) => exchange.tookMs);
  const [earliestAbortMs, latestAbortMs] = [Math.min(...abortTimesMs), Math.max(...abortTimesMs)];
  const slowestSuccessMs = Math.max(0, ...all.filter((exchange) => !errors.includes(exchange)).map(({ tookMs }) => tookMs));
  const haveSimilarTimes = latestAbortMs <= MAX_ABORT_TIME_RATIO * earliestAbortMs;
  const noSlowerRequestSucceeded = slowestSuccessMs <= earliestAbortMs;
  const nodesNeedLonger = abortedEarly.every(({ directMs }) => directMs >= earliestAbortMs);
  return haveSimilarTimes && noSlowerRequestSucceeded && nodesNeedLonger ? abortedEarly : [];
}

/** Returns the errors with the same status and a similar delay as the timed-out chats. One time limit causes all of them. */
function errorsOfSameTimeout(errors: readonly ExchangeWithResponse[], timedOut: readonly AbortedChat[]): readonly ExchangeWithResponse[] {
  const limitMs = Math.min(...timedOut.map(({ exchange }) => exchange.tookMs));
  const statuses = new Set(timedOut.map(({ exchange }) => exchange.http.status));
  return errors.filter(({ http, tookMs }) => statuses.has(http.status) && tookMs >= SIMILAR_DURATION_RATIO * limitMs);
}

function timeoutClaims(view: RunView, timedOut: readonly AbortedChat[], errors: readonly ExchangeWithResponse[]): readonly Claim[] {
  const [first] = timedOut;
  if (first === undefined) return [];
  const gaveUpMs = errors.map(({ tookMs }) => tookMs);
  return claimIfAnyFailed(view, errors, {
    finding: { id: 'balancer-times-out' },
    facts: [
      `these errors came after ${formatRangeMs(gaveUpMs)}; nodes complete the same chats after ${formatRangeMs(timedOut.map(({ directMs }) => directMs))}`,
    ],
    next: uncachedChatCommand(view, first.exchange.request),
  });
}

/** Returns the node whose requests got all the errors, unless chance explains that. The link to that node is then the suspect. */
function nodeWithAllErrors({ all }: BalancerTraffic, errors: readonly ExchangeWithResponse[]): string | undefined {
  const [node, ...otherNodes] = uniq(errors.map(({ http }) => http.servedBy?.node));
  const nodeTrafficShare = all.filter(({ http }) => http.servedBy?.node === node).length / all.length;
  const probabilityByChance = nodeTrafficShare ** errors.length;
  return otherNodes.length === 0 && probabilityByChance < SIGNIFICANCE_LEVEL ? node : undefined;
}

/** Returns a command that reproduces the errors. `reads` are the GET requests that failed; a filter may let other paths through. */
function reproduceCommand(view: RunView, failedRequest: HttpRequest, reads: readonly HttpRequest[], times: number): string | undefined {
  const read = reads.find(({ path }) => path === view.ctx.contract.endpoints.root.path) ?? reads[0];
  if (read === undefined) return uncachedChatCommand(view, failedRequest);
  return balancerReadLoopCommand(view, read, times);
}

function variantOfServerErrors(
  view: RunView,
  errors: readonly ExchangeWithResponse[],
  pauseMs: number | undefined,
  node: string | undefined,
) {
  if (errors.some(saysNoUpstream)) return classifyNoUpstream(view, errors);
  if (pauseMs) return 'after-pauses';
  return node === undefined ? undefined : 'one-upstream';
}

function otherErrorClaims(view: RunView, traffic: BalancerTraffic, errors: readonly ExchangeWithResponse[]): readonly Claim[] {
  const [first] = errors;
  if (first === undefined) return [];
  const failsOnlySometimes = traffic.all.some(({ reading }) => !reading.isFromGateway);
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
  const scope = scopeOfErrors(errors, traffic.all);
  const requestsToShowErrors = Math.min(MAX_SUGGESTED_REQUESTS, Math.ceil(WANTED_ERROR_COUNT / errorRate));
  return claimIfAnyFailed(view, errors, {
    finding: failsOnlySometimes
      ? {
          id: 'balancer-returns-errors',
          variant: isRejection ? 'rejects' : variantOfServerErrors(view, errors, pauseMs, node),
          refinement: failsOnlyStreams(scope) ? 'streams' : undefined,
        }
      : {
          id: 'balancer-fails',
          variant: isRejection ? 'rejects' : 'every-request',
          refinement: classifyBalancerErrors(view, errors, scope),
        },
    suspects: [balancerSuspect, ...(node === undefined ? [] : [nodeSuspect(node)])],
    facts: [
      ...degradedHealthFacts(view, errors, !failsOnlySometimes),
      ...constantDelayFacts(view, errors),
      ...scopeFacts(view, BALANCER, scope),
    ],
    // To reproduce errors after idling, the command waits twice as long between requests, in seconds.
    next: pauseMs
      ? balancerLoopCommand(view, PAUSED_REQUESTS_PER_NODE * probedNodesOf(view).length, Math.ceil((2 * pauseMs) / 1000))
      : reproduceCommand(view, first.request, reads, requestsToShowErrors),
  });
}

export const balancerResponses: Rule = {
  id: 'balancer-responses',
  propose(view) {
    const summaryCase = balancerReadsCase(view);
    // Undeclared upstreams have a separate finding.
    if (summaryCase !== undefined && failedWith(summaryCase, 'unknown-upstream')) return [];
    const traffic = trafficThroughBalancer(view);
    if (traffic.errors.length === 0) return [];
    const limitErrors = rateLimitErrors(traffic);
    const nonLimitErrors = traffic.errors.filter((error) => !limitErrors.includes(error));
    const timedOut = timedOutChats(view, { all: traffic.all, errors: nonLimitErrors });
    const timeoutErrors = errorsOfSameTimeout(nonLimitErrors, timedOut);
    const remainingErrors = nonLimitErrors.filter((error) => !timeoutErrors.includes(error));
    const isCausedByBalancer = (error: ExchangeWithResponse): boolean => !isRelayedFromNode(view, error);
    return [
      ...rateLimitClaims(view, traffic, limitErrors.filter(isCausedByBalancer)),
      ...timeoutClaims(view, timedOut, timeoutErrors),
      ...otherErrorClaims(view, traffic, remainingErrors.filter(isCausedByBalancer)),
    ];
  },
};
