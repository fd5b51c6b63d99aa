import { countBy, range } from 'es-toolkit';
import { servesApiSteadily } from '../../../engine/balancer/steady-balancer.js';
import type { CheckContext } from '../../../engine/check.js';
import { afterAll, type Judging, together } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { fail, notApplicable, pass } from '../../../engine/results.js';
import type { TestResult } from '../../../model/test-result.js';
import { mayVisit, proveByVisit, visit } from './dashboard-log.js';
import type { SharedDatabaseKind } from './kind.js';

const MAX_VISITS = 4;

export const testsEntryDashboard = (ctx: CheckContext): boolean => ctx.cluster.entry !== undefined && mayVisit(ctx);

/** One visit more than there are nodes reaches an extra instance in a round robin. */
export const entryVisitCount = ({ cluster }: CheckContext): number => Math.min(MAX_VISITS, probedNodes(cluster).length + 1);

/** Tests that the dashboard which browsers reach through the balancer writes to the same database as the nodes. */
export function* judgeEntryDashboard(ctx: CheckContext): Judging<TestResult<SharedDatabaseKind>> {
  // Other checks depend on the order in which their requests pass the balancer.
  const isSteady = servesApiSteadily(yield* afterAll());
  const first = yield* visit(ctx, { kind: 'balancer' });
  if (first.state === 'unserved' || first.state === 'unreadable')
    return notApplicable('inconclusive', 'the balancer serves no dashboard, or its log rows cannot be read', first.evidence, {
      visit: first.state,
    });
  const visits = [first, ...(yield* together(range(1, entryVisitCount(ctx)).map((nth) => visit(ctx, { kind: 'balancer' }, nth))))];
  const lost = visits.filter(({ state }) => state === 'not-logged');
  if (lost.length === 0) return pass('the dashboard behind the balancer writes to the declared database', first.evidence);
  const evidence = lost.flatMap((one) => one.evidence);
  if (!isSteady && lost.length < visits.length)
    return notApplicable('inconclusive', 'the balancer has an upstream that treats other requests differently too', evidence);
  const onNodes = yield* together(probedNodes(ctx.cluster).map(({ id }) => proveByVisit(ctx, id)));
  // A node that is down or closes its dashboard to this machine is no reason to doubt the result.
  if (onNodes.some(({ status }) => status === 'fail') || !onNodes.some(({ status }) => status === 'pass'))
    return notApplicable(
      'inconclusive',
      'the nodes themselves are not proven to log dashboard requests in the declared database',
      evidence,
    );
  const reason = `${lost.length} of ${visits.length} dashboard requests through the balancer left no log row in the declared database`;
  const servedBy = lost.flatMap((one) => one.servedBy ?? []);
  const isNoNode =
    servedBy.length === 0 ? onNodes.every(({ status }) => status === 'pass') : servedBy.every(({ node }) => node === undefined);
  // An instance that serves the dashboard alone gets every visit. One that gets only some takes turns with the nodes.
  const isExtraUpstream = isNoNode && lost.length < visits.length;
  return fail('dashboard-elsewhere', reason, evidence, isExtraUpstream ? { upstreams: countBy(servedBy, ({ raw }) => raw) } : {});
}
