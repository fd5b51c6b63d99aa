import type { CheckContext } from '../../checks/core/check.js';
import { type Judging, observe } from '../../checks/core/judging.js';
import { balancerLoginRequest, loginRequest } from '../../checks/probes/dashboard.js';
import type { DashboardAccount } from '../../cluster-file/cluster.js';
import { loginMeaning } from '../../contracts/dashboard.js';
import { httpResponseOf, responseView } from '../../contracts/http-response.js';
import { requestKey } from '../../model/key.js';
import type { Destination, HttpRequest } from '../../model/probe-request.js';
import { sessionName } from './http-request.js';

export const accountOf = ({ cluster }: CheckContext, id: string): DashboardAccount | undefined =>
  cluster.dashboards?.find((account) => account.id === id);

/**
 * Logs a dashboard account in. Returns the login request if it failed, and undefined if it succeeded.
 * All specs share one login on each target, because 10 failed logins lock the account.
 */
export function* failedLogin(ctx: CheckContext, account: DashboardAccount, to: Destination): Judging<HttpRequest | undefined> {
  const form = to.kind === 'node' ? loginRequest(ctx, to.id, account) : balancerLoginRequest(ctx, account);
  const session = { ...form, jar: sessionName(account.id, to) };
  const request: HttpRequest = { ...session, key: requestKey(session), step: {} };
  const http = httpResponseOf(yield* observe(request));
  return http !== undefined && loginMeaning(responseView(http), http.headers['location']) === 'logged-in' ? undefined : request;
}
