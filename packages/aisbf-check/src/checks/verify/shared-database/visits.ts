import { isVisitResponse } from '../../../contracts/dashboard.js';
import type { CheckContext } from '../../../engine/check.js';
import { convergenceWindowMs } from '../../../engine/convergence.js';
import { attempt, end, type Judging, observe } from '../../../engine/judging.js';
import { isEffectAllowed } from '../../../engine/nodes.js';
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

// AISBF logs every request for a dashboard page in its database, with the query string, and even without a login. A unique query string
// therefore shows which database a process writes to, whatever other clients send meanwhile.

/** The table has no index on the query string, so only its newest rows are searched. */
const SEARCHED_ROWS = 5000;
const MIN_WAIT_MS = 5000;

/** A visit leaves a log row, as a chat does, so a run that only reads makes none. */
export const mayVisit = (ctx: CheckContext): boolean => ctx.legacyStores === undefined && isEffectAllowed(ctx, 'spends');

const visitRowRequest = (mark: string): SqlRequest =>
  sqlRequest({
    title: 'log row of a dashboard request',
    sql: `SELECT id FROM (SELECT id, metadata FROM dashboard_events ORDER BY id DESC LIMIT ${SEARCHED_ROWS}) newest WHERE metadata LIKE ?`,
    params: [`%${mark}%`],
  });

export interface Visit {
  /** `unreadable`: the account may not read the log. `unserved`: no dashboard of AISBF responded, so no row is due. */
  readonly state: 'logged' | 'not-logged' | 'unreadable' | 'unserved';
  readonly evidence: readonly string[];
  readonly servedBy?: HttpResponse['servedBy'];
}

/** Requests a dashboard page, and waits for its log row in the declared database. Ends the test case if MySQL does not respond. */
export function* visit(ctx: CheckContext, to: Destination, nth = 0): Judging<Visit> {
  const mark = digest([saltedSeed(ctx), 'visit', destinationName(to), nth]);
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
    // The row may have to travel from another primary, or to the replica that the cluster file names.
    after: [{ read, until: { kind: 'key-exists' }, withinMs: Math.max(MIN_WAIT_MS, convergenceWindowMs(ctx)) }],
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
