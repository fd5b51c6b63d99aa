import type { DashboardAccount } from '../../../cluster-file/cluster.js';
import { classifyLoginResponse } from '../../../contracts/dashboard.js';
import type { CheckContext } from '../../../engine/check.js';
import type { Judging } from '../../../engine/judging.js';
import { loginRequest } from '../../../engine/probes/dashboard.js';
import { responseUnlessRateLimited } from '../../../engine/response-unless-rate-limited.js';
import { fail, pass } from '../../../engine/results.js';
import type { TestResult } from '../../../model/test-result.js';
import { skipIfDashboardsBlocked } from './closed-dashboards.js';
import type { DashboardSessionKind } from './kind.js';

export function* judgeLogin(ctx: CheckContext, node: string, account: DashboardAccount): Judging<TestResult<DashboardSessionKind>> {
  const request = loginRequest(ctx, node, account);
  const { http, view } = yield* responseUnlessRateLimited(request);
  const { status, headers } = http;
  const evidence = [request.key];
  const loginResult = classifyLoginResponse(view, headers['location']);
  if (loginResult === 'logged-in') return pass(`${account.id} can log in to the dashboard of ${node}`, evidence, { status });
  if (loginResult === 'refused') return fail('login-failed', `${node} rejects the login of ${account.id}`, evidence, { status });
  const blockedResult = yield* skipIfDashboardsBlocked(ctx, account);
  if (blockedResult !== undefined) return blockedResult;
  const summary = `${node} returns ${status} to the login of ${account.id}`;
  // A node responds to a login with a page (200) or a redirect (303). With these statuses, only the body can be wrong (`garbage`).
  return status === 200 || status === 303
    ? fail('garbage', `${summary}, with an unexpected body`, evidence, { status })
    : fail('unexpected-status', summary, evidence, { status, expected: 303 });
}
