import { isVisitResponse } from '../../../contracts/dashboard.js';
import type { CheckContext } from '../../../engine/check.js';
import { attempt, end, type Judging, observe, together } from '../../../engine/judging.js';
import { isEffectAllowed, probedNodes } from '../../../engine/nodes.js';
import { sqlResponseOf, stepResultsOf } from '../../../engine/outcomes.js';
import { bracketRequest } from '../../../engine/probes/bracket.js';
import { asNobody, getRequest, toNode } from '../../../engine/probes/http.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import { answered } from '../../../engine/responses.js';
import { fail, pass, skippedForMissingSetting } from '../../../engine/results.js';
import { nameAsKey, oncePerRun, sharedAcrossCases } from '../../../engine/shared.js';
import { withoutResponse } from '../../../engine/without-response.js';
import { saltedSeed } from '../../../model/cache-marker.js';
import { destinationName, digest } from '../../../model/key.js';
import type { HttpResponse } from '../../../model/observation.js';
import type { BracketRequest, Destination, HttpRequest, SqlRequest } from '../../../model/probe-request.js';
import { type DatabaseResult, decidedBy } from './kind.js';
import { type Lag, lagResult, possibleLag, rowWaitMs } from './replica.js';

// AISBF logs every request for a dashboard page in its database, with the query string, and even without a login. A unique marker in the
// query string therefore shows which database a process writes to, whatever other clients send meanwhile.

/** The table has no index on the query string, so only its newest rows are searched. */
const SEARCHED_ROWS = 5000;
/** Labels the lookup that follows the row of a later request. Run records store this text as part of the query's key. */
const LAST_LOOKUP = 'after the control';

/** What became of one request for a dashboard page. */
export interface DashboardRequest {
  /** `unreadable`: the account may not read the log. `unserved`: no dashboard of AISBF responded, so no row is due. */
  readonly state: 'logged' | 'not-logged' | 'unreadable' | 'unserved';
  readonly evidence: readonly string[];
  readonly isServerError?: boolean;
  /** The upstream that served the page, if the balancer names it in a header. */
  readonly servedBy?: HttpResponse['servedBy'];
}

const replaysOlderVersion = (ctx: CheckContext): boolean => ctx.legacyStores !== undefined;
/** A dashboard request leaves a row, so it needs the same permission as a chat (`spends`). Older versions of this tool sent none. */
export const mayRequestDashboard = (ctx: CheckContext): boolean => !replaysOlderVersion(ctx) && isEffectAllowed(ctx, 'spends');

const WHY_UNPROVEN = {
  unreadable: 'the account of mysql.url cannot read id and metadata of dashboard_events',
  unserved: 'its dashboard does not respond to this machine',
} as const;

/**
 * Decides whether a node uses the declared database, by the log row of a dashboard request. It runs once for each node.
 * @example `aisbf-3` serves `GET /dashboard/api/auth-check?aisbf-check=MARKER`, and after 5 s no row of `dashboard_events` holds the
 * marker. Unless `mysql.url` may be a lagging replica, the node fails with `usage-not-written`.
 */
export const proveByDashboardLog = sharedAcrossCases(nameAsKey, function* (ctx, node: string): Judging<DatabaseResult> {
  const requested = yield* attempt(requestDashboard(ctx, toNode(node)));
  if (requested.kind === 'ended') return requested.verdict;
  const { state, evidence } = requested.value;
  const data = decidedBy('dashboard-log-row');
  if (state === 'logged') return pass(`a request to ${node} left its log row in the declared database`, evidence, data);
  if (state === 'not-logged')
    return fail('usage-not-written', `a request to ${node} left no log row in the declared database`, evidence, data);
  const reason = `no log row proves that ${node} uses the declared database, because ${WHY_UNPROVEN[state]}`;
  // A chat could prove it instead, so the user is asked to declare a route directly to a provider. `visit` is the stored name of `state`.
  return skippedForMissingSetting('directRoute', reason, evidence, { visit: state });
});

/**
 * Requests a dashboard page, and decides whether it was logged. It reports `not-logged` only if the row cannot be on its way to a replica.
 * @param label tells several requests to one destination apart
 */
export function* requestDashboard(ctx: CheckContext, to: Destination, label = 0): Judging<DashboardRequest> {
  const requested = yield* requestAndWaitForRow(ctx, to, label);
  if (requested.state !== 'not-logged') return requested;
  const marker = markerOf(ctx, to, label);
  const lag = yield* possibleLag(ctx, marker);
  // The server that this tool reads is no lagging replica, so the row is really missing.
  if (lag === undefined) return requested;
  // A replica applies rows in order. Once the row of a later request has arrived, this row has either arrived too, or was never written.
  const laterRequest = yield* waitForLaterRow(ctx, to, marker, lag);
  const lastLookup = logRowQuery(marker, LAST_LOOKUP);
  const { outcome } = yield* observe(lastLookup);
  const evidence = [...requested.evidence, ...laterRequest.evidence, lastLookup.key];
  const rows = sqlResponseOf(outcome)?.rows;
  if (rows === undefined) return { state: 'unreadable', evidence };
  return { state: rows.length > 0 ? 'logged' : 'not-logged', evidence };
}

/** Requests a page from a node that is known to log, and waits for its row. Without such a node or row, the test case ends undecided. */
function* waitForLaterRow(ctx: CheckContext, to: Destination, marker: string, lag: Lag): Judging<DashboardRequest> {
  const loggingNode = yield* findLoggingNode(ctx);
  if (loggingNode !== undefined) {
    const laterRequest = yield* requestAndWaitForRow(ctx, toNode(loggingNode), `after ${marker}`);
    if (laterRequest.state === 'logged') return laterRequest;
  }
  const inconclusive = lagResult(lag, rowWaitMs(ctx));
  // The check is about the nodes, so a missing result for the balancer must not make it inconclusive.
  return end(to.kind === 'node' ? inconclusive : { ...inconclusive, status: 'not-applicable' });
}

/** Returns the first node whose log row reached the declared database in time. */
export const findLoggingNode = oncePerRun(function* (ctx): Judging<string | undefined> {
  if (!mayRequestDashboard(ctx)) return undefined;
  const nodes = probedNodes(ctx.cluster).map(({ id }) => id);
  const requests = yield* together(nodes.map((node) => requestAndWaitForRow(ctx, toNode(node), 0)));
  return nodes.find((_, index) => requests[index]?.state === 'logged');
});

/** Requests a dashboard page, and polls the declared database for its log row. Ends the test case if MySQL does not respond. */
export function* requestAndWaitForRow(ctx: CheckContext, to: Destination, label: number | string): Judging<DashboardRequest> {
  const marker = markerOf(ctx, to, label);
  const request = pageRequest(ctx, to, marker);
  const page = yield* attempt(answered(request));
  if (page.kind === 'ended') return { state: 'unserved', evidence: [request.key] };
  if (!isVisitResponse(page.value.view))
    return { state: 'unserved', evidence: [request.key], isServerError: page.value.view.status >= 500 };
  const query = logRowQuery(marker);
  const polling = pollUntilRowExists(ctx, query, request);
  const { outcome } = yield* observe(polling);
  const evidence = [request.key, polling.key];
  const lastPoll = stepResultsOf(outcome)?.after[0];
  if (lastPoll?.outcome.kind === 'answered')
    return { state: lastPoll.satisfied ? 'logged' : 'not-logged', evidence, servedBy: page.value.http.servedBy };
  const failure = withoutResponse(query, lastPoll?.outcome ?? outcome);
  // An outage ends the test case. Any other failure, such as a missing grant, only means that the log cannot be read.
  if (failure?.code === 'store-unreachable') return end({ ...failure, evidence: [polling.key] });
  return { state: 'unreadable', evidence };
}

/** Builds a probe that repeats the query. Its last poll is `satisfied` if it found a row in time. */
const pollUntilRowExists = (ctx: CheckContext, query: SqlRequest, { to, factors }: HttpRequest): BracketRequest =>
  bracketRequest({
    title: `log row of a dashboard request through ${destinationName(to)}`,
    effect: 'read',
    factors,
    stimuli: [], // The probe sends no HTTP request of its own.
    after: [{ read: query, until: { kind: 'key-exists' }, withinMs: rowWaitMs(ctx) }],
  });

/** Returns a hash that is unique to this run, destination and label. */
export const markerOf = (ctx: CheckContext, to: Destination, label: number | string): string =>
  digest([saltedSeed(ctx), 'visit', destinationName(to), label]);

export function pageRequest(ctx: CheckContext, to: Destination, marker: string): HttpRequest {
  const path = `${ctx.contract.dashboard.openPage}?aisbf-check=${marker}`;
  // On a new connection, the balancer may choose another upstream.
  const connection = to.kind === 'balancer' ? { fresh: true } : {};
  return getRequest(ctx, { to, bearer: asNobody, path, ...connection });
}

/** Equal queries are sent only once, so a repetition needs another label (`nth`). */
export const logRowQuery = (marker: string, nth: number | string = 0): SqlRequest =>
  sqlRequest({
    title: 'log row of a dashboard request',
    sql: `SELECT id FROM (SELECT id, metadata FROM dashboard_events ORDER BY id DESC LIMIT ${SEARCHED_ROWS}) newest WHERE metadata LIKE ?`,
    params: [`%${marker}%`],
    nth,
  });
