import { type Exchange, hasResponse, httpExchanges } from '../../../contracts/exchange.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observe, observeAll, type Responses } from '../../../engine/judging.js';
import { identityOf, probedNodes, userIdentities } from '../../../engine/nodes.js';
import { asIdentity, asNobody, getRequest, toNode } from '../../../engine/probes/http.js';
import { fail } from '../../../engine/results.js';
import type { Observation } from '../../../model/observation.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';
import type { Distance } from '../../../patterns/distance.js';
import { lateWhileOthersFast, PAUSE_MS, pausesOf } from '../../../patterns/pauses.js';
import { quantile } from '../../../patterns/quantile.js';
import { isSlow, SLOW_THRESHOLDS_MS } from '../../../patterns/slow-thresholds.js';
import { countSeparateIncidents, netLengthMs, type TimeSpan } from '../../../patterns/time-spans.js';
import type { DatabaseStateKind } from '../../verify/database-state/kind.js';
import { repeatedTokenLookup } from '../../verify/database-state/requests.js';
import { slowNodesIn } from '../slow-nodes.js';
import { confirmSuspect, lastResponseMs, MAX_CONFIRMATION_ROUNDS, windowEndMs } from '../window.js';

/** Token lookups (requests for which a node queries MySQL) suggest stalls if they took this much longer than usual, in 2 separate periods. */
const LATE_NODE_MS = 300;
const MIN_LATE_PERIODS = 2;
/** Confirmation stops after this many rounds (about 5 s) without a late statement. */
const MAX_QUIET_ROUNDS = 20;
const ROUND_INTERVAL_MS = 200;
const MAX_POLLS = 40;
/** A stall is confirmed only if both the statements and the token lookups were late this often. */
const MIN_LATE_STATEMENTS = 4;
const MIN_LATE_LOOKUPS = 2;

/** A round has 3 requests. */
export const STALL_REQUESTS = 3 * MAX_CONFIRMATION_ROUNDS + MAX_POLLS;

/** The way from this machine to the nodes, and the round trip to MySQL. */
export interface Distances {
  readonly nodes: Distance;
  readonly mysqlMs: number;
}

/** For a SQL statement, the span excludes the time to connect. */
function spanOf(observation: Observation, { nodes, mysqlMs }: Distances): TimeSpan & { readonly key: string } {
  const { question, outcome, atMs, durationMs } = observation;
  let ms = 0;
  if (outcome.kind === 'answered') ms = outcome.answer.kind === 'sql' ? (outcome.answer.tookMs ?? 0) : durationMs;
  const distanceMs = question.kind === 'sql' ? mysqlMs : nodes.roundTripMs;
  return { key: question.key, fromMs: atMs, toMs: atMs + ms, distanceMs };
}

/** The requests of one round: a node's page that needs no database (the baseline), a SQL statement, and a token lookup through the node. */
type Round = Readonly<Record<'page' | 'statement' | 'lookUp', Observation>>;

/** Finds the pauses of the statements or of the token lookups. A pause is a period in which they were late while the page was fast. */
function pausesIn(rounds: readonly Round[], requestKind: 'statement' | 'lookUp', distances: Distances) {
  // Each page is moved to the start time of the compared request, so that the two count as simultaneous.
  const pages = rounds.map((round) => spanOf({ ...round.page, atMs: round[requestKind].atMs }, distances));
  return pausesOf(
    rounds.map((round) => spanOf(round[requestKind], distances)),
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

/** Returns the usual duration of a token lookup in this run. It takes the lower quartile, because a stall can delay half of the lookups. */
function usualDurationMs(lookups: readonly Exchange[]): number {
  return quantile(lookups.map(netLengthMs), 0.25);
}

/** True if the token lookups of the run suggest stalls. It is also true if the run had no lookups, because stalls are then not ruled out. */
function suggestsStalls(ctx: CheckContext, responses: Responses, distances: Distances): boolean {
  const exchanges = distances.nodes.markGenerously(httpExchanges(responses.all()));
  const lookups = exchanges.filter((exchange) => needsMysql(ctx, exchange));
  if (lookups.length === 0) return true;
  const slowNodes = slowNodesIn(exchanges);
  const comparable = lookups.filter((lookup) => hasResponse(lookup) && !slowNodes.has(lookup.request.factors.node ?? ''));
  const lateThresholdMs = usualDurationMs(comparable) + LATE_NODE_MS;
  const late = comparable.filter((lookup) => netLengthMs(lookup) >= lateThresholdMs);
  const responded = [...responses.all()].filter(({ outcome }) => outcome.kind === 'answered');
  const respondedSpans = responded.map((observation) => spanOf(observation, distances));
  const hasPaused = lateWhileOthersFast(late, respondedSpans, PAUSE_MS).length > 1;
  return (hasPaused && ctx.cluster.limits.observeMs > 0) || countSeparateIncidents(late) >= MIN_LATE_PERIODS;
}

/** Polls MySQL while the run observes the cluster, and returns whether a poll stalled. The other statements of a run may all miss a stall. */
function* pollForStall(ctx: CheckContext, responses: Responses, distances: Distances): Judging<boolean> {
  const { observeMs } = ctx.cluster.limits;
  const pauseMs = Math.max(ROUND_INTERVAL_MS, observeMs / MAX_POLLS);
  let nowMs = lastResponseMs(responses);
  const endMs = windowEndMs(ctx, nowMs);
  for (let nth = 0; nth < MAX_POLLS && nowMs + pauseMs < endMs; nth += 1) {
    const observation = yield* observe({ ...repeatedTokenLookup(`watch-${nth}`), pauseMs, isOptional: true });
    const wasSkipped = observation.outcome.kind === 'withheld';
    if (wasSkipped) break;
    if (netLengthMs(spanOf(observation, distances)) >= PAUSE_MS) return true;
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

/** The first request of a round opens the connection, so the lookup shows the node's time without a handshake. */
export function* sendRound(ctx: CheckContext, round: number): Judging<Round | undefined> {
  const [pageRequest, lookupRequest] = nodeRequestsFor(ctx, round);
  if (pageRequest === undefined || lookupRequest === undefined) return undefined;
  const page = yield* observe(pageRequest);
  const [statement, lookUp] = yield* observeAll([repeatedTokenLookup(round), lookupRequest]);
  return statement && lookUp && { page, statement, lookUp };
}

/**
 * Detects intermittent stalls of MySQL, including brief table locks. With such stalls, most statements are fast and a few are late.
 * Nodes are late only for requests that need MySQL. The confirmation rounds run while no other request is in flight.
 */
export function* judgeStalls(
  ctx: CheckContext,
  responses: Responses,
  distances: Distances,
): Judging<TestResult<DatabaseStateKind> | undefined> {
  if (nodeRequestsFor(ctx, 0).length === 0) return undefined;
  const needsConfirmation = suggestsStalls(ctx, responses, distances) || (yield* pollForStall(ctx, responses, distances));
  if (!needsConfirmation) return undefined;
  const rounds: Round[] = [];
  return yield* confirmSuspect<TestResult<DatabaseStateKind>>(MAX_QUIET_ROUNDS, function* (round) {
    const sent = yield* sendRound(ctx, round);
    if (sent === undefined) return 'give-up';
    const isLate = isSlow(netLengthMs(spanOf(sent.statement, distances)), 'response');
    rounds.push(sent);
    const roundCount = rounds.length;
    const [statementPauses, lookupPauses] = [pausesIn(rounds, 'statement', distances), pausesIn(rounds, 'lookUp', distances)];
    const hasTooFewLateStatements = statementPauses.pauseCount < MIN_LATE_STATEMENTS;
    // A busy machine delays pages too, so the lookups must be late at least twice as often as the pages.
    const hasTooFewLateLookups = lookupPauses.pauseCount < Math.max(MIN_LATE_LOOKUPS, 2 * lookupPauses.controlPauseCount);
    const isAlwaysSlow = statementPauses.pauseCount === roundCount;
    if (hasTooFewLateStatements || hasTooFewLateLookups || isAlwaysSlow) return isLate ? 'late' : 'on-time';
    const data = {
      stalls: true,
      delay: 'pauses',
      ms: statementPauses.longestMs,
      late: statementPauses.pauseCount,
      of: roundCount,
      lateNodes: lookupPauses.pauseCount,
    } as const;
    const reason = `${data.late} of ${roundCount} identical statements were late, by up to ${data.ms} ms; nodes were late ${data.lateNodes} times on requests that need MySQL`;
    const evidence = statementPauses.late.map(({ key }) => key);
    return { proof: fail('slow', reason, evidence, data) };
  });
}
