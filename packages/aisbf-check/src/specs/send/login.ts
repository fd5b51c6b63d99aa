import type { DashboardAccount } from '../../cluster-file/cluster.js';
import { classifyLoginResponse } from '../../contracts/dashboard.js';
import { httpResponseOf, responseView } from '../../contracts/http-response.js';
import type { CheckContext } from '../../engine/check.js';
import { end, type Judging, observe } from '../../engine/judging.js';
import { balancerLoginRequest, loginRequest } from '../../engine/probes/dashboard.js';
import { whyNotLogIn } from '../../engine/safe-login.js';
import { requestKey } from '../../model/key.js';
import type { Destination, HttpRequest } from '../../model/probe-request.js';
import { sessionName } from './http-request.js';

export const dashboardAccountOf = ({ cluster }: CheckContext, id: string): DashboardAccount | undefined =>
  cluster.dashboards?.find((account) => account.id === id);

/** All specs share one login on each target, because 10 failed logins lock the account. Ends the test if the login may delete a user. */
export function* logInAndReturnFailure(ctx: CheckContext, account: DashboardAccount, to: Destination): Judging<HttpRequest | undefined> {
  const unsafe = yield* whyNotLogIn(ctx, account);
  if (unsafe !== undefined) end(unsafe);
  const formRequest = to.kind === 'node' ? loginRequest(ctx, to.id, account) : balancerLoginRequest(ctx, account);
  const withCookieJar = { ...formRequest, jar: sessionName(account.id, to) };
  // An empty `step` marks a spec's request that needs no special scheduling.
  const request: HttpRequest = { ...withCookieJar, key: requestKey(withCookieJar), step: {} };
  const response = httpResponseOf(yield* observe(request));
  if (response === undefined) return request;
  const isLoggedIn = classifyLoginResponse(responseView(response), response.headers['location']) === 'logged-in';
  return isLoggedIn ? undefined : request;
}
