import type { CheckContext } from '../../../engine/check.js';
import { afterAll, type Judging, observe, type Responses } from '../../../engine/judging.js';
import { identityOf } from '../../../engine/nodes.js';
import { fail, notApplicable, pass } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { Observation } from '../../../model/observation.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';
import { isSlow, SLOW_THRESHOLDS_MS } from '../../../patterns/slow-thresholds.js';
import type { DatabaseStateKind } from '../../verify/database-state/kind.js';
import { loginRequest, speedRequest } from '../../verify/database-state/requests.js';
import { judgeSlowWrites } from './slow-writes.js';
import { judgeStalls } from './stalls.js';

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

function fastestNodeResponses(
  ctx: CheckContext,
  responses: Responses,
): { readonly lookUpMs: number | undefined; readonly otherMs: number | undefined } {
  const durations = [...responses.all()].flatMap(({ question, outcome }) => {
    if (question.kind !== 'http' || question.to.kind !== 'node' || question.chat !== undefined) return [];
    if (outcome.kind !== 'answered' || outcome.answer.kind !== 'http') return [];
    // A server error means that the node gave up on its database, so its time says nothing about slowness.
    if (outcome.answer.status >= 500) return [];
    return [{ isLookUp: needsLookUp(ctx, question), ms: outcome.answer.headersMs }];
  });
  const withLookUp = durations.filter(({ isLookUp }) => isLookUp).map(({ ms }) => ms);
  const withoutLookUp = durations.filter(({ isLookUp }) => !isLookUp).map(({ ms }) => ms);
  return { lookUpMs: fastest(withLookUp), otherMs: fastest(withoutLookUp) };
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
  if (!isSlow(statementMs, 'response') && !isSlow(connectMs, 'mysqlLogin'))
    return (
      (yield* judgeStalls(ctx, responses)) ??
      (yield* judgeSlowWrites(ctx, responses)) ??
      pass(`MySQL responds within ${ms} ms`, evidence, { ms })
    );
  const { lookUpMs, otherMs } = fastestNodeResponses(ctx, responses);
  const data = {
    ms,
    statementMs,
    connectMs,
    ...omitUndefined({ lookUpMs, otherMs }),
  };
  const baselineMs = Math.min(...[otherMs, fastestRedisMs(responses)].filter((duration) => duration !== undefined));
  const isSlowerThanOtherTargets = isSlow(ms, 'response', baselineMs, MIN_SLOWDOWN_FACTOR);
  // A node that keeps its connections waits only for the statement.
  const areLookupsSlowToo = lookUpMs !== undefined && lookUpMs >= (isSlow(statementMs, 'response') ? statementMs : ms) / 2;
  if (!isSlowerThanOtherTargets || !areLookupsSlowToo) {
    const reason = `MySQL takes ${ms} ms from here, and nothing shows that nodes wait for it: the network is slow, or this machine is busy`;
    // The slow logins may have coincided with stalls.
    const stalls = isSlow(statementMs, 'response') ? undefined : yield* judgeStalls(ctx, responses);
    return (
      stalls ??
      (yield* judgeSlowWrites(ctx, responses)) ??
      notApplicable('inconclusive', reason, evidence, { ...data, because: 'slow-from-here' })
    );
  }
  return fail('slow', `MySQL takes ${statementMs} ms for a statement that reads nothing, ${connectMs} ms for a new connection`, evidence, {
    ...data,
    delay: isSlow(statementMs, 'response') ? 'slow' : 'slow-to-connect',
  });
}
