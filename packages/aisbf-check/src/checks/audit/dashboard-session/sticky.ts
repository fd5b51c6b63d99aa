import type { DashboardAccount } from '../../../cluster-file/cluster.js';
import { classifyLoginResponse, classifySessionResponse, type SessionMeaning } from '../../../contracts/dashboard.js';
import type { CheckContext } from '../../../engine/check.js';
import { afterAll, attempt, type Judging, together } from '../../../engine/judging.js';
import { balancerLoginRequest, balancerSessionRequest } from '../../../engine/probes/dashboard.js';
import { answered } from '../../../engine/responses.js';
import { fail, notApplicable, pass } from '../../../engine/results.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';
import type { DashboardSessionKind } from './kind.js';

/** The number of new connections to test. A balancer that picks one of 2 nodes at random passes all 10 by luck in only 0.1% of runs. */
export const SESSION_CONNECTIONS = 10;

/** No response counts as a failure. */
function* logsIn(request: HttpRequest): Judging<boolean> {
  const login = yield* attempt(answered(request));
  return login.kind === 'value' && classifyLoginResponse(login.value.view, login.value.http.headers['location']) === 'logged-in';
}

function* trySession(request: HttpRequest): Judging<SessionMeaning> {
  const page = yield* attempt(answered(request));
  return page.kind === 'value' ? classifySessionResponse(page.value.view, page.value.http.headers['location']) : 'unknown';
}

/**
 * Verifies `entry.stickySessions`: a session that began through the balancer must stay valid on new connections. Many balancers block the
 * dashboard, and other checks report a failing balancer, so the only failure here is a session that is redirected to the login.
 */
export function* judgeSticky(ctx: CheckContext, account: DashboardAccount): Judging<TestResult<DashboardSessionKind>> {
  // Waits for the other checks first, because they depend on the order in which their requests pass the balancer.
  yield* afterAll();
  const login = balancerLoginRequest(ctx, account);
  const untestable = (reason: string) => notApplicable('inconclusive', reason, [login.key], { because: 'no-session-through-balancer' });
  if (!(yield* logsIn(login))) return untestable(`${account.id} cannot log in through the balancer`);
  const requests = Array.from({ length: SESSION_CONNECTIONS }, (_, index) => balancerSessionRequest(ctx, account, index + 1));
  const sessionStates = yield* together(requests.map(trySession));
  const keysWith = (state: SessionMeaning) => requests.filter((_, index) => sessionStates[index] === state).map(({ key }) => key);
  const [refused, honoured] = [keysWith('refused'), keysWith('honoured')];
  if (refused.length > 0) {
    const reason = `${refused.length} of ${requests.length} requests with a session of ${account.id} were sent back to the login`;
    return fail('session-lost', reason, [...refused, login.key], { lost: refused.length, of: requests.length });
  }
  if (honoured.length < requests.length) return untestable('the balancer did not serve every dashboard request');
  return pass(`a session of ${account.id} stays valid through the balancer on ${requests.length} new connections`, honoured);
}
