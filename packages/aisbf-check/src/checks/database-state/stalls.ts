/**
 * Detects intermittent stalls of MySQL in 2 steps. First, the traffic of the run is searched for signs of stalls. If there are any, extra
 * rounds of requests confirm them. A token lookup is a request for which a node must query MySQL. `moments` counts separate periods of
 * lateness. The `Judging` generators yield requests (probes) for the runner to send.
 */

import { groupBy } from 'es-toolkit';
import { type Exchange, hasResponse, httpExchanges } from '../../contracts/exchange.js';
import type { Observation } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { TestResult } from '../../model/test-result.js';
import { countSeparateIncidents, spanLengthMs, type TimeSpan } from '../../patterns/moments.js';
import { lateWhileOthersFast, PAUSE_MS, pausesOf } from '../../patterns/pauses.js';
import { quantile } from '../../patterns/quantile.js';
import { isSlow, SLOW_THRESHOLDS_MS } from '../../patterns/slow-thresholds.js';
import type { CheckContext } from '../core/check.js';
import { type Judging, observe, observeAll, type Responses } from '../core/judging.js';
import { identityOf, probedNodes, userIdentities } from '../core/nodes.js';
import { fail } from '../core/results.js';
import { asIdentity, asNobody, getRequest, toNode } from '../probes/http.js';
import { overlapsLogin } from '../scenarios/queued-requests.js';
import { mayRepeatReads } from '../scenarios/repeated-reads.js';
import { slowNodesIn } from '../scenarios/slow-nodes.js';
import type { DatabaseStateKind } from './kind.js';
import { repeatedTokenLookup } from './requests.js';

/** Confirmation is worthwhile only if token lookups took this much longer than usual, in 2 separate periods. */
const LATE_NODE_MS = 300;
const MIN_LATE_PERIODS = 2;
/** Confirmation stops after `MAX_ROUNDS` rounds, or after `MAX_QUIET_ROUNDS` (about 5 s) without a late statement. */
const MAX_ROUNDS = 60;
const MAX_QUIET_ROUNDS = 20;
const ROUND_INTERVAL_MS = 200;
/** A run keeps observing the cluster for `observeMs`. At most this many watch statements are spread over that time. */
const MAX_WATCHES = 40;
/** If chats may have waited for MySQL, this many watch statements (about 2 s) are sent even after `observeMs` has passed. */
const MIN_WATCHES = 8;
/** This many late statements, together with this many late node responses, rule out chance. */
const MIN_LATE_STATEMENTS = 4;
const MIN_LATE_LOOKUPS = 2;

/** The maximum number of requests for detecting stalls. A round has 3 requests. */
export const STALL_REQUESTS = 3 * MAX_ROUNDS + MAX_WATCHES;

/** Returns the time span of a probe. For a statement it excludes the time to connect. */
function spanOf({ question: { key }, outcome, atMs, durationMs }: Observation): TimeSpan & { readonly key: string } {
  let ms = 0;
  if (outcome.kind === 'answered') ms = outcome.answer.kind === 'sql' ? (outcome.answer.tookMs ?? 0) : durationMs;
  return { key, fromMs: atMs, toMs: atMs + ms };
}

/** The probes of one round: a node's page that needs no database (the baseline), a SQL statement, and a token lookup through the node. */
type Round = Readonly<Record<'page' | 'statement' | 'lookUp', Observation>>;

/** Finds the pauses of the statements or of the token lookups, compared with the page of the same round. */
function pausesIn(rounds: readonly Round[], probe: 'statement' | 'lookUp') {
  // Each page is moved to the start time of its round's probe, so that the two count as simultaneous.
  const pages = rounds.map((round) => spanOf({ ...round.page, atMs: round[probe].atMs }));
  return pausesOf(
    rounds.map((round) => spanOf(round[probe])),
    pages,
    { lateMs: SLOW_THRESHOLDS_MS.response },
  );
}

/** True for a request for which a node needs MySQL but no provider. */
const needsMysql = ({ cluster }: CheckContext, { request }: Exchange): boolean =>
  request.to.kind === 'node' &&
  request.chat === undefined &&
  request.bearer.kind === 'identity' &&
  identityOf(cluster, request.bearer.id)?.kind === 'user';

/** Returns what a token lookup takes under the load of this run. It is the lower quartile, because a stall can delay half of them. */
function usualDurationMs(lookups: readonly Exchange[]): number {
  const durations = lookups.map(({ tookMs }) => tookMs);
  return quantile(durations, 0.25);
}

/** True if confirmation is worthwhile: requests that need MySQL were late in several periods, or no other check sent such requests. */
function suggestsStalls(ctx: CheckContext, responses: Responses): boolean {
  const exchanges = httpExchanges(responses.all());
  const lookups = exchanges.filter((exchange) => needsMysql(ctx, exchange));
  if (lookups.length === 0) return true;
  const slowNodes = slowNodesIn(exchanges);
  const isDuringLogin = overlapsLogin(ctx, exchanges);
  const comparable = lookups.filter(
    (lookup) => hasResponse(lookup) && !slowNodes.has(lookup.request.factors.node ?? '') && !isDuringLogin(lookup),
  );
  const lateFromMs = usualDurationMs(comparable) + LATE_NODE_MS;
  const late = comparable.filter(({ tookMs }) => tookMs >= lateFromMs);
  const responded = [...responses.all()].filter(({ outcome }) => outcome.kind === 'answered');
  // `lateWhileOthersFast` returns the lookups that paused while other requests went through.
  const hasPaused = lateWhileOthersFast(late, responded.map(spanOf), PAUSE_MS).length > 1;
  return (hasPaused && ctx.cluster.limits.observeMs > 0) || countSeparateIncidents(late) >= MIN_LATE_PERIODS;
}

/** True if, for more than one provider, some chat took at least `PAUSE_MS` longer than another chat with that provider. */
function haveChatsPaused(responses: Responses): boolean {
  const chats = httpExchanges(responses.all()).filter(
    ({ request, http }) => request.factors.provider !== undefined && http?.status === 200,
  );
  const times = Object.values(groupBy(chats, ({ request }) => request.factors.provider ?? '')).map((providerChats) =>
    providerChats.map(({ tookMs }) => tookMs),
  );
  return times.filter((durations) => Math.max(...durations) - Math.min(...durations) >= PAUSE_MS).length > 1;
}

/** Repeats one statement while the run observes its nodes anyway, because a stall may fall between all other statements of a run. */
function* pausesWhileObserved(ctx: CheckContext, responses: Responses): Judging<boolean> {
  const { observeMs } = ctx.cluster.limits;
  const pauseMs = Math.max(ROUND_INTERVAL_MS, observeMs / MAX_WATCHES);
  let nowMs = [...responses.all()].reduce((latest, { atMs, durationMs }) => Math.max(latest, atMs + durationMs), 0);
  const minWatches = haveChatsPaused(responses) ? MIN_WATCHES : 0;
  for (let nth = 0; mayRepeatReads(ctx) && nth < MAX_WATCHES; nth += 1) {
    const isTimeLeft = nowMs + pauseMs < observeMs;
    if (!isTimeLeft && nth >= minWatches) break;
    const observation = yield* observe({ ...repeatedTokenLookup(`watch-${nth}`), pauseMs, isOptional: true });
    const wasSkipped = observation.outcome.kind === 'withheld';
    if (wasSkipped) break;
    if (spanLengthMs(spanOf(observation)) >= PAUSE_MS) return true;
    nowMs = observation.atMs + observation.durationMs;
  }
  return false;
}

/** Returns 2 requests to the node of this round: one that needs no database and one that does. */
function nodeRequestsFor(ctx: CheckContext, round: number): readonly HttpRequest[] {
  const nodes = probedNodes(ctx.cluster);
  const [user] = userIdentities(ctx.cluster);
  const node = nodes[round % nodes.length];
  if (node === undefined || user?.username === undefined) return [];
  const common = { to: toNode(node.id), nth: `beside-mysql-${round}` };
  return [
    // Without this pause, each round would start right after a stall ended, and every statement would be on time.
    getRequest(ctx, { ...common, bearer: asNobody, path: ctx.contract.endpoints.root.path, pauseMs: ROUND_INTERVAL_MS }),
    getRequest(ctx, { ...common, bearer: asIdentity(user.id), path: ctx.contract.userProbe(user.username).path }),
  ];
}

/**
 * Detects intermittent stalls of MySQL, including brief table locks. Statements are then usually fast but late in several periods, and nodes
 * are late only for requests that need MySQL. A suspicion from the run's traffic is confirmed in extra rounds while nothing else is in flight.
 */
export function* judgeStalls(ctx: CheckContext, responses: Responses): Judging<TestResult<DatabaseStateKind> | undefined> {
  if (nodeRequestsFor(ctx, 0).length === 0) return undefined;
  const needsConfirmation = suggestsStalls(ctx, responses) || (yield* pausesWhileObserved(ctx, responses));
  if (!needsConfirmation) return undefined;
  const rounds: Round[] = [];
  let lastLateRound = 0;
  while (rounds.length < MAX_ROUNDS && rounds.length - lastLateRound < MAX_QUIET_ROUNDS) {
    const [pageRequest, lookupRequest] = nodeRequestsFor(ctx, rounds.length);
    if (pageRequest === undefined || lookupRequest === undefined) break;
    const page = yield* observe(pageRequest);
    const [statement, lookUp] = yield* observeAll([repeatedTokenLookup(rounds.length), lookupRequest]);
    if (statement === undefined || lookUp === undefined) break;
    if (isSlow(spanLengthMs(spanOf(statement)), 'response')) lastLateRound = rounds.length;
    rounds.push({ page, statement, lookUp });
    const roundCount = rounds.length;
    const [statementPauses, lookupPauses] = [pausesIn(rounds, 'statement'), pausesIn(rounds, 'lookUp')];
    const hasTooFewLateStatements = statementPauses.moments < MIN_LATE_STATEMENTS;
    // `elsewhere` counts the late pages. On a busy machine a page takes longer than a statement, so only the lookups must outnumber them.
    const hasTooFewLateLookups = lookupPauses.moments < Math.max(MIN_LATE_LOOKUPS, 2 * lookupPauses.elsewhere);
    const isAlwaysSlow = statementPauses.moments === roundCount;
    if (hasTooFewLateStatements || hasTooFewLateLookups || isAlwaysSlow) continue;
    const data = {
      stalls: true,
      delay: 'pauses',
      ms: statementPauses.longestMs,
      late: statementPauses.moments,
      of: roundCount,
      lateNodes: lookupPauses.moments,
    } as const;
    const reason = `${data.late} of ${roundCount} identical statements were late, by up to ${data.ms} ms; nodes were late ${data.lateNodes} times on requests that need MySQL`;
    return fail(
      'slow',
      reason,
      statementPauses.late.map(({ key }) => key),
      data,
    );
  }
  return undefined;
}
