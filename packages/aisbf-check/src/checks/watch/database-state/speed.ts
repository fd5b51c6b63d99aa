import { partition } from 'es-toolkit';
import { type Exchange, httpExchanges } from '../../../contracts/exchange.js';
import type { CheckContext } from '../../../engine/check.js';
import { afterAll, type Judging, observe, type Responses } from '../../../engine/judging.js';
import { identityOf } from '../../../engine/nodes.js';
import { fail, notApplicable, pass } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { Observation } from '../../../model/observation.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';
import { type Distance, distanceIn } from '../../../patterns/distance.js';
import { isSlow, SLOW_THRESHOLDS_MS } from '../../../patterns/slow-thresholds.js';
import type { DatabaseStateKind } from '../../verify/database-state/kind.js';
import { loginRequest, speedRequest } from '../../verify/database-state/requests.js';
import { judgeSlowWrites } from './slow-writes.js';
import { judgeStalls, sendRound } from './stalls.js';

/** The maximum number of timed statements. With several samples, one slow moment of MySQL or this machine cannot decide the result. */
export const MAX_READINGS = 9;
/** MySQL must be this many times slower than the nodes or Redis, because a busy machine or a slow network delays all of them alike. */
const MIN_SLOWDOWN_FACTOR = 3;
/** Timing stops after this many clearly fast statements in a row. */
const FAST_STREAK = 3;
const CLEARLY_FAST_MS = SLOW_THRESHOLDS_MS.response / 4;

const median = (values: readonly number[]): number | undefined => values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)];

/** Even a busy machine serves one of many requests fast, so a slow minimum shows a real delay. */
const fastest = (values: readonly number[]): number | undefined => (values.length === 0 ? undefined : Math.min(...values));

const tookMs = ({ outcome }: Observation): number | undefined =>
  outcome.kind === 'answered' && outcome.answer.kind === 'sql' ? outcome.answer.tookMs : undefined;

/** Logins are measured sequentially. The run's regular connections all open at the same moment and would give only one sample. */
export const MAX_LOGINS = 3;
/** A login includes the set-up of its session. TCP, TLS and the password exchange of MySQL 8 add to its round trips. */
const LOGIN_ROUND_TRIPS = { min: 4, max: 10 } as const;

/** Returns the shortest time to open a connection. In some AISBF releases, a node opens a new connection for every statement. */
function* measureLogins(): Judging<{ readonly connectMs: number; readonly evidence: readonly string[] }> {
  const durations: number[] = [];
  const evidence: string[] = [];
  for (let nth = 0; nth < MAX_LOGINS; nth++) {
    const { question, outcome } = yield* observe(loginRequest(nth));
    evidence.push(question.key);
    const ms = outcome.kind === 'answered' && outcome.answer.kind === 'sql' ? outcome.answer.connectMs : undefined;
    // The `connections` test case reports refused connections.
    if (ms === undefined) break;
    durations.push(ms);
    if (!isSlow(ms, 'mysqlLogin')) break;
  }
  return { connectMs: fastest(durations) ?? 0, evidence };
}

/** True if a node has to look up the request's token in the database. That holds for a made-up (`wrong`) token and a user's token. */
const needsLookUp = ({ cluster }: CheckContext, { bearer }: HttpRequest): boolean =>
  bearer.kind === 'wrong' || (bearer.kind === 'identity' && identityOf(cluster, bearer.id)?.kind === 'user');

/** A server error means that the node gave up on its database, so its time says nothing about slowness. */
const isTimedRead = ({ request, http }: Exchange): boolean =>
  request.to.kind === 'node' && request.chat === undefined && http !== undefined && http.status < 500;

/** Returns how long the nodes' fastest responses took, with and without a lookup. Whatever `distanceMs` states is left out. */
function fastestNodeResponses(
  ctx: CheckContext,
  exchanges: readonly Exchange[],
): { readonly lookUpMs: number | undefined; readonly otherMs: number | undefined } {
  const [withLookUp, withoutLookUp] = partition(exchanges.filter(isTimedRead), ({ request }) => needsLookUp(ctx, request));
  const headersMsOf = ({ http, distanceMs = 0 }: Exchange): number => Math.max(0, (http?.headersMs ?? 0) - distanceMs);
  return { lookUpMs: fastest(withLookUp.map(headersMsOf)), otherMs: fastest(withoutLookUp.map(headersMsOf)) };
}

/** From afar, a lookup is timed again this often on an open connection. */
const OPEN_CONNECTION_ROUNDS = 2;

/**
 * Decides from afar whether lookups take `minMs` longer than the nodes' other responses. The distance delays both alike, unless every
 * lookup had to open a connection. If that could explain the difference, lookups are repeated on open connections.
 */
function* doFarNodesWait(ctx: CheckContext, exchanges: readonly Exchange[], distance: Distance, minMs: number): Judging<boolean> {
  const lookUpMsIn = (marked: readonly Exchange[]): number => fastestNodeResponses(ctx, marked).lookUpMs ?? 0;
  if (lookUpMsIn(distance.markGenerously(exchanges)) >= minMs) return true;
  if (lookUpMsIn(exchanges) < minMs) return false;
  const all = [...exchanges];
  const hasWaited = (): boolean => {
    const { lookUpMs = 0, otherMs = 0 } = fastestNodeResponses(ctx, all);
    return lookUpMs - Math.min(otherMs, distance.roundTripMs) >= minMs;
  };
  for (let round = 0; round < OPEN_CONNECTION_ROUNDS && hasWaited(); round++) {
    const sent = yield* sendRound(ctx, round);
    const repeated = sent === undefined ? [] : httpExchanges([sent.page, sent.lookUp]).filter(isTimedRead);
    if (repeated.length < 2) return false;
    all.push(...repeated);
  }
  return hasWaited();
}

/** If Redis is slow from this machine too, MySQL is not the cause. */
const fastestRedisMs = (responses: Responses): number | undefined =>
  fastest([...responses.all()].flatMap(({ question, durationMs }) => (question.kind === 'redis' ? [durationMs] : [])));

/** Tests whether MySQL slows the nodes down: it is slow itself, nodes are slow on requests that need it, and other targets are fast. */
export function* judgeSpeed(ctx: CheckContext): Judging<TestResult<DatabaseStateKind>> {
  const statementDurations: number[] = [];
  const evidence: string[] = [];
  for (let nth = 0; nth < MAX_READINGS; nth++) {
    const observation = yield* observe(speedRequest(nth));
    const noResponse = withoutResponse(observation.question, observation.outcome);
    if (noResponse !== undefined) return noResponse;
    evidence.push(observation.question.key);
    statementDurations.push(tookMs(observation) ?? 0);
    if (statementDurations.length >= FAST_STREAK && statementDurations.slice(-FAST_STREAK).every((ms) => ms < CLEARLY_FAST_MS)) break;
  }
  const { connectMs, evidence: loginEvidence } = yield* measureLogins();
  evidence.push(...loginEvidence);
  const responses = yield* afterAll();
  const statementMs = median(statementDurations) ?? 0;
  const ms = Math.max(statementMs, connectMs);
  const exchanges = httpExchanges(responses.all());
  const nodes = distanceIn(ctx, exchanges);
  const redisMs = fastestRedisMs(responses) ?? Number.POSITIVE_INFINITY;
  const mysqlMs = Math.min(nodes.roundTripMs, redisMs, ...statementDurations);
  const netStatementMs = statementMs - mysqlMs;
  const netConnectMs = connectMs - LOGIN_ROUND_TRIPS.min * mysqlMs;
  const areStatementsSlow = isSlow(netStatementMs, 'response');
  function* judgeOtherDelays(): Judging<TestResult<DatabaseStateKind> | undefined> {
    // Slow logins may have coincided with stalls. From afar a statement takes so long that most of them meet one too.
    const isAlwaysSlow = mysqlMs === 0 ? areStatementsSlow : isSlow(Math.min(...statementDurations) - mysqlMs, 'response');
    const stalls = isAlwaysSlow ? undefined : yield* judgeStalls(ctx, responses, { nodes, mysqlMs });
    return stalls ?? (yield* judgeSlowWrites(ctx, responses));
  }
  if (!areStatementsSlow && !isSlow(netConnectMs, 'mysqlLogin'))
    return (yield* judgeOtherDelays()) ?? pass(`MySQL responds within ${ms} ms`, evidence, { ms });
  const { lookUpMs, otherMs } = fastestNodeResponses(ctx, exchanges);
  const data = { ms, statementMs, connectMs, ...omitUndefined({ lookUpMs, otherMs }) };
  const baselineMs = Math.min((otherMs ?? Number.POSITIVE_INFINITY) - nodes.roundTripMs, redisMs - mysqlMs);
  const isSlowerThanOtherTargets = isSlow(Math.max(netStatementMs, netConnectMs), 'response', baselineMs, MIN_SLOWDOWN_FACTOR);
  const leastLoginMs = Math.max(SLOW_THRESHOLDS_MS.mysqlLogin, connectMs - LOGIN_ROUND_TRIPS.max * mysqlMs);
  // A node that keeps its connections waits only for the statement.
  const minWaitMs = (areStatementsSlow ? netStatementMs : leastLoginMs) / 2;
  const doNodesWait =
    isSlowerThanOtherTargets &&
    (nodes.roundTripMs === 0 ? (lookUpMs ?? 0) >= minWaitMs : yield* doFarNodesWait(ctx, exchanges, nodes, minWaitMs));
  if (!doNodesWait) {
    const reason = `MySQL takes ${ms} ms from here, and nothing shows that nodes wait for it: the network is slow, or this machine is busy`;
    return (yield* judgeOtherDelays()) ?? notApplicable('inconclusive', reason, evidence, { ...data, because: 'slow-from-here' });
  }
  return fail('slow', `MySQL takes ${statementMs} ms for a statement that reads nothing, ${connectMs} ms for a new connection`, evidence, {
    ...data,
    delay: areStatementsSlow ? 'slow' : 'slow-to-connect',
  });
}
