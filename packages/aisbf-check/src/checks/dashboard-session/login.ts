import type { DashboardAccount } from '../../cluster-file/cluster.js';
import { loginMeaning } from '../../contracts/dashboard.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import type { Judging } from '../core/judging.js';
import { fail, pass } from '../core/results.js';
import { loginRequest } from '../probes/dashboard.js';
import { closedDashboards } from '../scenarios/closed-dashboards.js';
import { sendUnlessRateLimited } from '../scenarios/send-unless-rate-limited.js';
import type { DashboardSessionKind } from './kind.js';

/** Tests whether an account can log in to the dashboard of a node. */
export function* judgeLogin(ctx: CheckContext, node: string, account: DashboardAccount): Judging<TestResult<DashboardSessionKind>> {
  const request = loginRequest(ctx, node, account);
  const { http, view } = yield* sendUnlessRateLimited(request);
  const { status, headers } = http;
  const evidence = [request.key];
  const meaning = loginMeaning(view, headers['location']);
  if (meaning === 'logged-in') return pass(`${account.id} can log in to the dashboard of ${node}`, evidence, { status });
  if (meaning === 'refused') return fail('login-failed', `${node} rejects the login of ${account.id}`, evidence, { status });
  const closed = yield* closedDashboards(ctx, account);
  if (closed !== undefined) return closed;
  const summary = `${node} returns ${status} to the login of ${account.id}`;
  return status === 200 || status === 303
    ? fail('garbage', `${summary}, with an unexpected body`, evidence, { status })
    : fail('unexpected-status', summary, evidence, { status, expected: 303 });
}
