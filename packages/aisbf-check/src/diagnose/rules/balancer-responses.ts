import type { Responded } from '../../contracts/exchange.js';
import {
  casesOf,
  directCasesOn,
  failed,
  failedWith,
  flag,
  nodesOf,
  passed,
  reachCases,
  responsesCase,
  sameChatOnEachNode,
  unique,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { failurePatternOf } from '../../patterns/failure-pattern.js';
import { type Shown, sampleOf } from '../../patterns/sample.js';
import { evenWaitFacts } from '../describe/balancer-text.js';
import { probeBalancer, probeChat, readOften } from '../describe/follow-up.js';
import { inTheirWords } from '../describe/in-their-words.js';
import { scopeFacts } from '../describe/scope-text.js';
import { classifyBalancerErrors, classifyNoUpstream, MIN_LIMIT_MS, saysNoUpstream } from '../facts/balancer-errors.js';
import { isBlocked } from '../facts/consequences.js';
import { failsOnlyStreams, scopeOfErrors } from '../facts/failure-scope.js';
import { decisiveExchange, exchangesWith } from '../facts/gateway-responses.js';
import { sickNodes } from '../facts/node-states.js';
import { balancerSuspect, nodeSuspect } from '../facts/suspects.js';
import type { ClaimParts } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';
import { againstBalancer } from './balancer-claim.js';

/** Errors that the balancer made by itself, and what it made them for. */

const BALANCER = 'balancer';
/** `Too Many Requests`. */
const LIMITED = 429;
/** A body that is too large has a check of its own. */
const TOO_LARGE = 413;
/** Statuses that balancers give to a client that asks too often, and for other reasons too. */
const MAYBE_LIMITED: readonly number[] = [403, 503, 509, 529];
/** Statuses that say that the balancer waited for a response. */
const GAVE_UP: readonly number[] = [408, 504, 524];

const DIRECTLY = 'the nodes respond to the same requests when they are probed directly';

/** A node that gives no response directly either, or the same error: then the balancer only passes on that it is so. */
function isNodesOwn(view: RunView, { http }: Responded): boolean {
  const { servedBy } = http;
  const reached = servedBy?.node === undefined ? nodesOf(view) : [servedBy.node];
  const sick = sickNodes(view);
  return reached.some(
    (node) =>
      sick.has(node) ||
      directCasesOn(view, node).some((testCase) => failedWith(testCase, 'no-answer')) ||
      exchangesWith(view, node).some((direct) => direct.reading.isFromGateway && direct.http.status === http.status),
  );
}

/** Test cases through the balancer that failed for one of these responses. */
function failedFor(view: RunView, own: readonly Responded[]): readonly JudgedCase[] {
  const keys = new Set(own.map(({ request }) => request.key));
  const responses = responsesCase(view);
  const chats = [...casesOf(view, 'route-matrix'), ...casesOf(view, 'streaming')].filter(
    (testCase) =>
      testCase.cell.entry === BALANCER && (failed(testCase) || isBlocked(testCase)) && keys.has(testCase.verdict.evidence[0] ?? ''),
  );
  const counts =
    responses !== undefined && failedWith(responses, 'balancer-failed') && responses.verdict.evidence.some((key) => keys.has(key));
  // Where it responds by itself, too little may be left to meet every node.
  return [...chats, ...(counts ? [responses] : []), ...reachCases(view).filter(isBlocked)];
}

interface Own {
  readonly all: readonly Responded[];
  readonly errors: readonly Responded[];
}

/** Through the balancer, in order: all responses, and the errors that it made by itself. */
function ownErrors(view: RunView): Own {
  const responses = responsesCase(view);
  // Where it closes paths on purpose, only chats tell what applications get.
  const isForChats = responses !== undefined && flag(responses, 'isRootClosed');
  const all = exchangesWith(view, BALANCER).filter(({ request }) => !isForChats || request.method === 'POST');
  const errors = all.filter(({ reading, http }) => reading.isFromGateway && http.status >= 400 && http.status !== TOO_LARGE);
  return { all, errors };
}

const shareOf = ({ all }: Own, errors: readonly Responded[]): string =>
  `${errors.length} of ${all.length} responses through the balancer are errors that did not come from AISBF: ${inTheirWords(errors)}`;

const claimed = (
  view: RunView,
  errors: readonly Responded[],
  parts: Pick<ClaimParts, 'finding' | 'facts'> & Partial<Omit<ClaimParts, 'finding'>>,
) => {
  const explains = failedFor(view, errors);
  return explains.some(failed) ? [againstBalancer('balancer-responses', view, { comparedWith: 'same-checks', explains, ...parts })] : [];
};

const shownIn = (all: readonly Responded[], errors: readonly Responded[]): Shown | undefined =>
  failurePatternOf(all.map((one) => sampleOf(one, errors.includes(one))));

/** Rejections for the number of requests: those that say so, and others where a limit explains which requests were rejected. */
function rateLimited({ all, errors }: Own): readonly Responded[] {
  const saying = errors.filter(({ http }) => http.status === LIMITED);
  const other = MAYBE_LIMITED.flatMap((status) => {
    const rejected = errors.filter((one) => one.http.status === status);
    return rejected.length > 0 && shownIn(all, rejected)?.pattern === 'by-rate' ? rejected : [];
  });
  return [...saying, ...other];
}

/** So many requests in a row show a limit that let `first` of them through. */
const enoughToMeet = (first: number): number => Math.min(100, 2 * first + 10);

function limits(view: RunView, own: Own, errors: readonly Responded[]): readonly Claim[] {
  const [one] = errors;
  if (one === undefined) return [];
  const first = own.all.findIndex((exchange) => errors.includes(exchange));
  const statuses = unique(errors.map(({ http }) => http.status)).join(', ');
  return claimed(view, errors, {
    finding: { id: 'balancer-rate-limits', values: { status: statuses } },
    facts: [shareOf(own, errors), 'no node rejected a request this way when it was probed directly'],
    next: probeBalancer(view, enoughToMeet(first)),
  });
}

/** A chat that the balancer gave up, and how long the nodes take for the same. */
interface GivenUp {
  readonly exchange: Responded;
  readonly directMs: number;
}

function givenUp(view: RunView, errors: readonly Responded[]): readonly GivenUp[] {
  return failedFor(view, errors).flatMap((testCase) => {
    const exchange = testCase.cell.route === undefined ? undefined : decisiveExchange(view, testCase);
    if (exchange === undefined) return [];
    const direct = sameChatOnEachNode(view, testCase).flatMap((twin) => (passed(twin) ? (decisiveExchange(view, twin)?.tookMs ?? []) : []));
    return direct.length === 0 ? [] : [{ exchange, directMs: Math.max(...direct) }];
  });
}

const range = (values: readonly number[]): string => {
  const [least, most] = [Math.min(...values), Math.max(...values)];
  return least === most ? `${least} ms` : `${least} to ${most} ms`;
};

/**
 * Chats that the balancer gave up after a time in which nodes do not complete them either, though they do later. A status that does not say so is taken for
 * it where all of several were given up after the same time, and nothing that took longer came through.
 */
function tooLate(view: RunView, { all, errors }: Own): readonly GivenUp[] {
  const late = givenUp(view, errors).filter(
    ({ exchange, directMs }) => !saysNoUpstream(exchange) && exchange.tookMs >= MIN_LIMIT_MS && directMs >= 0.8 * exchange.tookMs,
  );
  const saying = late.filter(({ exchange }) => GAVE_UP.includes(exchange.http.status));
  if (saying.length > 0 || late.length < 2) return saying;
  const times = late.map(({ exchange }) => exchange.tookMs);
  const [least, most] = [Math.min(...times), Math.max(...times)];
  const longest = Math.max(0, ...all.filter((one) => !errors.includes(one)).map(({ tookMs }) => tookMs));
  return most <= 1.3 * least && longest <= least && late.every(({ directMs }) => directMs >= least) ? late : [];
}

/** Errors like those of the chats that it gave up, after as long: one limit makes them all, whatever the nodes would have needed. */
function alsoGivenUp(errors: readonly Responded[], late: readonly GivenUp[]): readonly Responded[] {
  const limitMs = Math.min(...late.map(({ exchange }) => exchange.tookMs));
  const statuses = new Set(late.map(({ exchange }) => exchange.http.status));
  return errors.filter(({ http, tookMs }) => statuses.has(http.status) && tookMs >= 0.8 * limitMs);
}

function timesOut(view: RunView, own: Own, late: readonly GivenUp[], errors: readonly Responded[]): readonly Claim[] {
  const [first] = late;
  if (first === undefined) return [];
  const gaveUpMs = errors.map(({ tookMs }) => tookMs);
  return claimed(view, errors, {
    finding: { id: 'balancer-times-out' },
    facts: [
      shareOf(own, errors),
      `these errors came after ${range(gaveUpMs)}; nodes complete the same chats after ${range(late.map(({ directMs }) => directMs))}`,
    ],
    next: probeChat(view, first.exchange.request),
  });
}

/** The node on whose requests all errors fell, where chance does not explain that: then it is the link to it. */
function linkOf({ all }: Own, errors: readonly Responded[]): string | undefined {
  const [node, ...others] = unique(errors.map(({ http }) => http.servedBy?.node));
  const share = all.filter(({ http }) => http.servedBy?.node === node).length / all.length;
  return others.length === 0 && share ** errors.length < 0.05 ? node : undefined;
}

/** A command that gets such an error again. What rejects some requests only may let the public root pass. */
function again(view: RunView, first: HttpRequest, reads: readonly HttpRequest[], times: number): string {
  const read = reads.find(({ path }) => path === view.ctx.contract.endpoints.root.path) ?? reads[0];
  if (read === undefined) return probeChat(view, first);
  return readOften(view, read, times);
}

function variantOfServerErrors(errors: readonly Responded[], pauseMs: number | undefined, node: string | undefined) {
  if (errors.some(saysNoUpstream)) return classifyNoUpstream(errors);
  if (pauseMs) return 'after-pauses';
  return node === undefined ? undefined : 'one-upstream';
}

function fails(view: RunView, own: Own, errors: readonly Responded[]): readonly Claim[] {
  const [first] = errors;
  if (first === undefined) return [];
  const isSome = own.all.some(({ reading }) => !reading.isFromGateway);
  const isRejection = errors.every(({ http }) => http.status < 500);
  const reads = errors.filter(({ request }) => request.method === 'GET').map(({ request }) => request);
  const share = errors.length / own.all.length;
  const node = linkOf(own, errors);
  const shown = shownIn(
    own.all.filter(({ http }) => node === undefined || http.servedBy?.node === node),
    errors,
  );
  const pauseMs = shown?.pattern === 'after-idling' && !isRejection ? shown.limit : undefined;
  const scope = scopeOfErrors(errors, own.all);
  return claimed(view, errors, {
    finding: isSome
      ? {
          id: 'balancer-returns-errors',
          variant: isRejection ? 'rejects' : variantOfServerErrors(errors, pauseMs, node),
          refinement: failsOnlyStreams(scope) ? 'streams' : undefined,
        }
      : { id: 'balancer-fails', variant: isRejection ? 'rejects' : 'every-request', refinement: classifyBalancerErrors(errors, scope) },
    suspects: [balancerSuspect, ...(node === undefined ? [] : [nodeSuspect(node)])],
    facts: [
      shareOf(own, errors),
      ...evenWaitFacts(errors),
      ...scopeFacts(scope),
      ...(node ? [`all of them on requests that it sent to ${node}`] : []),
      DIRECTLY,
    ],
    next: pauseMs
      ? probeBalancer(view, 4 * nodesOf(view).length, Math.ceil((2 * pauseMs) / 1000))
      : again(view, first.request, reads, Math.min(100, Math.ceil(4 / share))),
  });
}

/** What the balancer says by itself: it limits its clients, gives up too early, or fails. */
export const balancerResponses: Rule = {
  id: 'balancer-responses',
  propose(view) {
    const responses = responsesCase(view);
    // Upstreams that no node is have a finding of their own.
    if (responses !== undefined && failedWith(responses, 'unknown-upstream')) return [];
    const own = ownErrors(view);
    if (own.errors.length === 0) return [];
    const limited = rateLimited(own);
    const others = own.errors.filter((one) => !limited.includes(one));
    const late = tooLate(view, { all: own.all, errors: others });
    const lateOnes = alsoGivenUp(others, late);
    return [
      ...limits(
        view,
        own,
        limited.filter((one) => !isNodesOwn(view, one)),
      ),
      ...timesOut(view, own, late, lateOnes),
      ...fails(
        view,
        own,
        others.filter((one) => !lateOnes.includes(one) && !isNodesOwn(view, one)),
      ),
    ];
  },
};
