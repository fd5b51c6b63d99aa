import { isVisitResponse } from '../../../contracts/dashboard.js';
import type { CheckContext } from '../../../engine/check.js';
import { convergenceWindowMs } from '../../../engine/convergence.js';
import { attempt, end, type Judging, observe, together } from '../../../engine/judging.js';
import { isEffectAllowed, probedNodes } from '../../../engine/nodes.js';
import { bracketRequest } from '../../../engine/probes/bracket.js';
import { asNobody, getRequest, toNode } from '../../../engine/probes/http.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import { answered } from '../../../engine/responses.js';
import { fail, pass, skippedForMissingSetting } from '../../../engine/results.js';
import { nameAsKey, sharedAcrossCases } from '../../../engine/shared.js';
import { withoutResponse } from '../../../engine/without-response.js';
import { saltedSeed } from '../../../model/cache-marker.js';
import { destinationName, digest } from '../../../model/key.js';
import type { HttpResponse } from '../../../model/observation.js';
import type { Destination, SqlRequest } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';
import type { SharedDatabaseKind } from './kind.js';
import { lagResult, possibleLag } from './replica.js';

// AISBF logs every request for a dashboard page in its database, with the query string, and even without a login. A unique query string
// therefore shows which database a process writes to, whatever other clients send meanwhile.

/** The table has no index on the query string, so only its newest rows are searched. */
const SEARCHED_ROWS = 5000;
const MIN_WAIT_MS = 5000;

/** A visit leaves a log row, as a chat does, so a run that only reads makes none. */
export const mayVisit = (ctx: CheckContext): boolean => ctx.legacyStores === undefined && isEffectAllowed(ctx, 'spends');

const visitRowRequest = (mark: string, nth: number | string = 0): SqlRequest =>
  sqlRequest({
    title: 'log row of a dashboard request',
    sql: `SELECT id FROM (SELECT id, metadata FROM dashboard_events ORDER BY id DESC LIMIT ${SEARCHED_ROWS}) newest WHERE metadata LIKE ?`,
    params: [`%${mark}%`],
    nth,
  });

export interface Visit {
  /** `unreadable`: the account may not read the log. `unserved`: no dashboard of AISBF responded, so no row is due. */
  readonly state: 'logged' | 'not-logged' | 'unreadable' | 'unserved';
  readonly evidence: readonly string[];
  readonly servedBy?: HttpResponse['servedBy'];
}

/** The row may have to travel from another primary, or to the replica that the cluster file names. */
export const rowWaitMs = (ctx: CheckContext): number => Math.max(MIN_WAIT_MS, convergenceWindowMs(ctx));

const markOf = (ctx: CheckContext, to: Destination, nth: number | string): string =>
  digest([saltedSeed(ctx), 'visit', destinationName(to), nth]);

/** Requests a dashboard page, and waits for its log row in the declared database. Ends the test case if MySQL does not respond. */
function* visitAndWait(ctx: CheckContext, to: Destination, nth: number | string = 0): Judging<Visit> {
  const mark = markOf(ctx, to, nth);
  const path = `${ctx.contract.dashboard.openPage}?aisbf-check=${mark}`;
  const request = getRequest(ctx, { to, bearer: asNobody, path, ...(to.kind === 'balancer' && { fresh: true }) });
  const page = yield* attempt(answered(request));
  if (page.kind === 'ended' || !isVisitResponse(page.value.view)) return { state: 'unserved', evidence: [request.key] };
  const read = visitRowRequest(mark);
  const polling = bracketRequest({
    title: `log row of a dashboard request through ${destinationName(to)}`,
    effect: 'read',
    factors: request.factors,
    stimuli: [],
    after: [{ read, until: { kind: 'key-exists' }, withinMs: rowWaitMs(ctx) }],
  });
  const { outcome } = yield* observe(polling);
  const evidence = [request.key, polling.key];
  const last = outcome.kind === 'answered' && outcome.answer.kind === 'bracket' ? outcome.answer.after[0] : undefined;
  if (last?.outcome.kind === 'answered')
    return { state: last.satisfied ? 'logged' : 'not-logged', evidence, servedBy: page.value.http.servedBy };
  const failure = withoutResponse(read, last?.outcome ?? outcome);
  if (failure?.code === 'store-unreachable') end({ ...failure, evidence: [polling.key] });
  return { state: 'unreadable', evidence };
}

/** Returns a node whose log row reached the declared database in time. */
export const loggingNode = sharedAcrossCases(
  () => '',
  function* (ctx, _: undefined): Judging<string | undefined> {
    if (!mayVisit(ctx)) return undefined;
    const nodes = probedNodes(ctx.cluster).map(({ id }) => id);
    const visits = yield* together(nodes.map((node) => visitAndWait(ctx, toNode(node))));
    return nodes[visits.findIndex(({ state }) => state === 'logged')];
  },
);

/**
 * Like `visitAndWait`, but a row is `not-logged` only if it cannot be on its way. A replica applies rows in order, so the control is the
 * row of a later request to a node. Ends the test case if that does not arrive either.
 */
export function* visit(ctx: CheckContext, to: Destination, nth = 0): Judging<Visit> {
  const visited = yield* visitAndWait(ctx, to, nth);
  const mark = markOf(ctx, to, nth);
  const lag = visited.state === 'not-logged' ? yield* possibleLag(ctx, mark) : undefined;
  if (lag === undefined) return visited;
  const node = yield* loggingNode(ctx, undefined);
  const control = node === undefined ? undefined : yield* visitAndWait(ctx, toNode(node), `after ${mark}`);
  if (control?.state !== 'logged') {
    const result = lagResult(lag, rowWaitMs(ctx));
    // The check's title does not depend on the balancer's dashboard.
    end(to.kind === 'node' ? result : { ...result, status: 'not-applicable' });
  }
  const lastRead = visitRowRequest(mark, 'after the control');
  const { outcome } = yield* observe(lastRead);
  const evidence = [...visited.evidence, ...control.evidence, lastRead.key];
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'sql') return { state: 'unreadable', evidence };
  return { state: outcome.answer.rows.length > 0 ? 'logged' : 'not-logged', evidence };
}

const OBSTACLES = {
  unreadable: 'the account of mysql.url cannot read id and metadata of dashboard_events',
  unserved: 'its dashboard does not respond to this machine',
} as const;

export const proveByVisit = sharedAcrossCases(nameAsKey, function* (ctx, node: string): Judging<TestResult<SharedDatabaseKind>> {
  const visited = yield* attempt(visit(ctx, toNode(node)));
  if (visited.kind === 'ended') return visited.verdict;
  const { state, evidence } = visited.value;
  if (state === 'logged') return pass(`a request to ${node} left its log row in the declared database`, evidence, { rung: 'visit' });
  if (state === 'not-logged')
    return fail('usage-not-written', `a request to ${node} left no log row in the declared database`, evidence, { rung: 'visit' });
  const reason = `no log row proves that ${node} uses the declared database, because ${OBSTACLES[state]}`;
  return skippedForMissingSetting('directRoute', reason, evidence, { visit: state });
});
