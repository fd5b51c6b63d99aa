import { countBy, range } from 'es-toolkit';
import { servesApiSteadily } from '../../../engine/balancer/steady-balancer.js';
import type { CheckContext } from '../../../engine/check.js';
import { afterAll, type Judging, together } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { fail, notApplicable, pass } from '../../../engine/results.js';
import { type DashboardRequest, mayRequestDashboard, proveByDashboardLog, requestDashboard } from './dashboard-log.js';
import type { DatabaseResult } from './kind.js';

const MAX_REQUESTS = 4;
const BALANCER = { kind: 'balancer' } as const;

/** The cluster file declares the balancer as `entry`. */
export const testsEntryDashboard = (ctx: CheckContext): boolean => ctx.cluster.entry !== undefined && mayRequestDashboard(ctx);

/** In a round robin, one request more than there are nodes also reaches an instance that the cluster file lacks. The number is capped. */
export const balancerRequestCount = ({ cluster }: CheckContext): number => Math.min(MAX_REQUESTS, probedNodes(cluster).length + 1);

/**
 * Decides whether the dashboard that browsers reach through the balancer writes to the same database as the nodes. AISBF logs every
 * request for a dashboard page in its database, so each such request must leave a row.
 *
 * @example 4 of 4 requests through the balancer leave no row, while a direct request to each node leaves one. The balancer sends the
 * dashboard to an instance with another database: `dashboard-elsewhere`.
 */
export function* judgeEntryDashboard(ctx: CheckContext): Judging<DatabaseResult> {
  // This test case goes last, because other checks depend on the order in which their requests pass the balancer.
  const responsesOfOtherChecks = yield* afterAll();
  const isApiSteady = servesApiSteadily(responsesOfOtherChecks);
  const first = yield* requestDashboard(ctx, BALANCER);
  // The first request shows whether the test is possible at all, so that the others are not sent in vain.
  const mayBePossible = isMeasured(first) || (first.isServerError === true && isApiSteady);
  // Equal requests are sent only once, so each further one gets a number.
  const labels = mayBePossible ? range(1, balancerRequestCount(ctx)) : [];
  const others = yield* together(labels.map((label) => requestDashboard(ctx, BALANCER, label)));
  const measured = [first, ...others].filter(isMeasured);
  if (measured[0] === undefined) {
    const reason = 'the balancer serves no dashboard, or its log rows cannot be read';
    return notApplicable('inconclusive', reason, first.evidence, { visit: first.state === 'unreadable' ? 'unreadable' : 'unserved' });
  }
  const unlogged = measured.filter(({ state }) => state === 'not-logged');
  if (unlogged.length === 0) return pass('the dashboard behind the balancer writes to the declared database', measured[0].evidence);
  return yield* judgeUnloggedRequests(ctx, unlogged, measured.length, isApiSteady);
}

const isMeasured = ({ state }: DashboardRequest): boolean => state === 'logged' || state === 'not-logged';

/**
 * Fails the balancer's dashboard for requests that left no row, unless the cause may be one that other test cases report.
 *
 * @param isApiSteady whether equal API requests through the balancer got equal statuses, and none failed
 */
function* judgeUnloggedRequests(
  ctx: CheckContext,
  unlogged: readonly DashboardRequest[],
  requestCount: number,
  isApiSteady: boolean,
): Judging<DatabaseResult> {
  const evidence = unlogged.flatMap((request) => request.evidence);
  const areOnlySomeUnlogged = unlogged.length < requestCount;
  // If API requests are erratic too, one upstream is faulty as a whole, which is no fault of the dashboard.
  if (unlogged.length < balancerRequestCount(ctx) && !isApiSteady)
    return notApplicable('inconclusive', 'the balancer has an upstream that treats other requests differently too', evidence);

  const nodeResults = yield* together(probedNodes(ctx.cluster).map(({ id }) => proveByDashboardLog(ctx, id)));
  if (!doNodesLog(nodeResults)) {
    const reason = 'the nodes themselves are not proven to log dashboard requests in the declared database';
    return notApplicable('inconclusive', reason, evidence);
  }

  // If the balancer names the upstream in a header, `servedBy` holds that text (`raw`), and the declared `node` that it stands for, if any.
  const upstreams = unlogged.flatMap(({ servedBy }) => servedBy ?? []);
  // If all requests are unlogged, a separate instance serves the dashboard. If only some are, an instance takes turns with the nodes.
  // The diagnosis recognizes the second case by the presence of `data.upstreams`.
  const hasUndeclaredUpstream = areOnlySomeUnlogged && areNodesRuledOut(upstreams, nodeResults);
  const data = hasUndeclaredUpstream ? { upstreams: countBy(upstreams, ({ raw }) => raw) } : {};
  const reason = `${unlogged.length} of ${requestCount} dashboard requests through the balancer left no log row in the declared database`;
  return fail('dashboard-elsewhere', reason, evidence, data);
}

const isPass = ({ status }: DatabaseResult): boolean => status === 'pass';

/** Whether at least one node logs a direct request, and none fails. A node without a result, such as one that is down, is ignored. */
function doNodesLog(nodeResults: readonly DatabaseResult[]): boolean {
  const hasFailure = nodeResults.some(({ status }) => status === 'fail');
  return nodeResults.some(isPass) && !hasFailure;
}

/** Whether no declared node served the unlogged requests. The balancer's header shows that. Without one, every node must be proven to log. */
function areNodesRuledOut(upstreams: readonly { readonly node?: string }[], nodeResults: readonly DatabaseResult[]): boolean {
  if (upstreams.length === 0) return nodeResults.every(isPass);
  return upstreams.every(({ node }) => node === undefined);
}
