import type { Observation } from '../../model/observation.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { TestResult } from '../../model/test-result.js';
import { isMuchLater, SLOW_MS } from '../../patterns/slowness.js';
import type { CheckContext } from '../core/check.js';
import { afterAll, type Judging, observe, type Responses } from '../core/judging.js';
import { identityOf } from '../core/nodes.js';
import { fail, notApplicable, pass } from '../core/results.js';
import { withoutResponse } from '../core/without-response.js';
import type { DatabaseStateKind } from './kind.js';
import { loginRequest, speedRequest } from './requests.js';
import { judgeStalls } from './stalls.js';

/** A login takes several round trips, and computes: on a busy machine that alone takes 200 ms. */
export const SLOW_CONNECTION_MS = 350;
/** Readings, one after the other, so that one moment of the server or of this machine decides nothing. */
export const MAX_READINGS = 9;
/** How much longer than everything else the database must take: a busy machine or a long way slows down all alike. */
const TIMES_OTHERS = 3;

const median = (values: readonly number[]): number | undefined => values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)];

/** Of many, also on a busy machine, one is quick: where none is, all had to wait. */
const quickest = (values: readonly number[]): number | undefined => (values.length === 0 ? undefined : Math.min(...values));

const tookMs = ({ outcome }: Observation): number | undefined =>
  outcome.kind === 'answered' && outcome.answer.kind === 'sql' ? outcome.answer.tookMs : undefined;

/** New connections, one after the other: those of the run itself open all at once, in one moment of the server and of this machine. */
export const MAX_LOGINS = 3;

/** The least that opening a connection took. Nodes of some releases open one for every statement. */
function* newConnection(): Judging<{ readonly connectMs: number; readonly evidence: readonly string[] }> {
  const took: number[] = [];
  const evidence: string[] = [];
  for (let nth = 0; nth < MAX_LOGINS; nth++) {
    const { question: request, outcome } = yield* observe(loginRequest(nth));
    evidence.push(request.key);
    const ms = outcome.kind === 'answered' && outcome.answer.kind === 'sql' ? outcome.answer.connectMs : undefined;
    // Refused connections are for other parts of this check to judge.
    if (ms === undefined) break;
    took.push(ms);
    if (ms < SLOW_CONNECTION_MS) break;
  }
  return { connectMs: quickest(took) ?? 0, evidence };
}

/** Whether a node looks the token up in the database. */
const needsLookUp = ({ cluster }: CheckContext, { bearer }: HttpRequest): boolean =>
  bearer.kind === 'wrong' || (bearer.kind === 'identity' && identityOf(cluster, bearer.id)?.kind === 'user');

/** The least that nodes took for requests other than chats: those that need a look-up, and those that do not. */
function nodesTook(
  ctx: CheckContext,
  responses: Responses,
): { readonly lookUpMs: number | undefined; readonly otherMs: number | undefined } {
  const took = [...responses.all()].flatMap(({ question: request, outcome }) =>
    request.kind === 'http' &&
    request.to.kind === 'node' &&
    request.chat === undefined &&
    outcome.kind === 'answered' &&
    outcome.answer.kind === 'http' &&
    // A node that gives its database up has not waited for a slow one.
    outcome.answer.status < 500
      ? [{ isLookUp: needsLookUp(ctx, request), ms: outcome.answer.headersMs }]
      : [],
  );
  const of = (isLookUp: boolean): readonly number[] => took.filter((one) => one.isLookUp === isLookUp).map(({ ms }) => ms);
  return { lookUpMs: quickest(of(true)), otherMs: quickest(of(false)) };
}

/** Redis is asked by this machine as the database is: where it is slow as well, the reason is not the database. */
const redisMs = (responses: Responses): number | undefined =>
  quickest([...responses.all()].flatMap(({ question: request, durationMs }) => (request.kind === 'redis' ? [durationMs] : [])));

/** Whether the database keeps nodes waiting: it is slow by itself, nodes are slow where they need it, and nothing else is. */
export function* judgeSpeed(ctx: CheckContext): Judging<TestResult<DatabaseStateKind>> {
  const readings: number[] = [];
  const evidence: string[] = [];
  for (let nth = 0; nth < MAX_READINGS; nth++) {
    const reading = yield* observe(speedRequest(nth));
    const without = withoutResponse(reading.question, reading.outcome);
    if (without !== undefined) return without;
    evidence.push(reading.question.key);
    readings.push(tookMs(reading) ?? 0);
    // Three quick ones in a row: nobody waits for it.
    if (nth >= 2 && readings.slice(-3).every((ms) => ms < SLOW_MS / 4)) break;
  }
  const { connectMs: newConnectionMs, evidence: logins } = yield* newConnection();
  evidence.push(...logins);
  const responses = yield* afterAll();
  const statementMs = median(readings) ?? 0;
  const ms = Math.max(statementMs, newConnectionMs);
  if (statementMs < SLOW_MS && newConnectionMs < SLOW_CONNECTION_MS)
    return (yield* judgeStalls(ctx, responses)) ?? pass(`MySQL responds within ${ms} ms`, evidence, { ms });
  const { lookUpMs, otherMs } = nodesTook(ctx, responses);
  const data = {
    ms,
    statementMs,
    connectMs: newConnectionMs,
    ...omitUndefined({ lookUpMs, otherMs }),
  };
  const others = Math.min(...[otherMs, redisMs(responses)].filter((one) => one !== undefined));
  if (lookUpMs === undefined || !isMuchLater(ms, others, { timesOthers: TIMES_OTHERS }) || lookUpMs < ms / 2) {
    const reason = `MySQL takes ${ms} ms from here, and nothing shows that nodes wait for it: the network is slow, or this machine is busy`;
    // The slow logins may have met pauses.
    const stalls = statementMs < SLOW_MS ? yield* judgeStalls(ctx, responses) : undefined;
    return stalls ?? notApplicable('inconclusive', reason, evidence, { ...data, because: 'slow-from-here' });
  }
  return fail(
    'slow',
    `MySQL takes ${statementMs} ms for a statement that reads nothing, ${newConnectionMs} ms for a new connection`,
    evidence,
    { ...data, delay: statementMs < SLOW_MS ? 'slow-to-connect' : 'slow' },
  );
}
