import type { DashboardAccount } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import { attempt, type Judging, together } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { loginRequest } from '../../../engine/probes/dashboard.js';
import { answered } from '../../../engine/responses.js';
import { notApplicable } from '../../../engine/results.js';
import type { ProbeResult } from '../../../model/test-result.js';

/** A node never returns these statuses for a login. They come from a proxy that blocks the dashboard, for all or for some addresses. */
const BLOCKED_STATUSES: readonly number[] = [401, 403, 404, 405];

/** A dashboard that is blocked on every node must be blocked deliberately. */
export function* skipIfDashboardsBlocked(ctx: CheckContext, account: DashboardAccount): Judging<ProbeResult | undefined> {
  const requests = probedNodes(ctx.cluster).map(({ id }) => loginRequest(ctx, id, account));
  const logins = yield* together(requests.map((request) => attempt(answered(request))));
  const isBlockedEverywhere = logins.every((login) => login.kind === 'value' && BLOCKED_STATUSES.includes(login.value.http.status));
  if (!isBlockedEverywhere) return undefined;
  const reason = 'something in front of the nodes blocks this machine from the dashboard';
  const evidence = requests.map(({ key }) => key);
  return notApplicable('inconclusive', reason, evidence, { because: 'closed' });
}
