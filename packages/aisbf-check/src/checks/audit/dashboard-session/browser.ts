import { isIP } from 'node:net';
import type { DashboardAccount } from '../../../cluster-file/cluster.js';
import { classifyLoginResponse } from '../../../contracts/dashboard.js';
import { servesApiSteadily } from '../../../engine/balancer/steady-balancer.js';
import type { CheckContext } from '../../../engine/check.js';
import { hasStickySessions } from '../../../engine/choices.js';
import { afterAll, attempt, type Judging, together, valueOrEarlyResult } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { balancerLoginRequest } from '../../../engine/probes/dashboard.js';
import { answered } from '../../../engine/responses.js';
import { fail, notApplicable, pass } from '../../../engine/results.js';
import type { TestResult } from '../../../model/test-result.js';
import { judgeSessionAccepted } from './honoured.js';
import type { DashboardSessionKind } from './kind.js';
import { judgeLogin } from './login.js';
import { judgeSticky } from './sticky.js';

/** A node that gets no X-Forwarded-Host redirects to its own socket. A browser can follow only if the address is one of the cluster file. */
function privateAddressIn({ cluster }: CheckContext, location = ''): string | undefined {
  if (!URL.canParse(location)) return undefined;
  const { hostname, host } = new URL(location);
  const declaredHosts = [cluster.entry ?? [], cluster.nodes].flat().map(({ url }) => new URL(url).hostname);
  const isSocket = isIP(hostname.replace(/^\[|\]$/g, '')) !== 0 && hostname !== '0.0.0.0';
  return isSocket && !declaredHosts.includes(hostname) ? host : undefined;
}

function* worksOnNode(ctx: CheckContext, node: string, account: DashboardAccount): Judging<boolean> {
  if ((yield* valueOrEarlyResult(judgeLogin(ctx, node, account))).status !== 'pass') return false;
  return hasStickySessions(ctx.cluster) || (yield* valueOrEarlyResult(judgeSessionAccepted(ctx, node, account))).status === 'pass';
}

/** Uses the dashboard through the balancer as a browser does: it logs in, reads the redirect, and loads pages with the cookies. */
export function* judgeAsBrowser(ctx: CheckContext, account: DashboardAccount): Judging<TestResult<DashboardSessionKind>> {
  const onNodes = yield* together(probedNodes(ctx.cluster).map(({ id }) => worksOnNode(ctx, id, account)));
  if (!servesApiSteadily(yield* afterAll()) || onNodes.includes(false))
    return notApplicable('inconclusive', 'the dashboard of a node fails, or the balancer fails other requests too');
  const request = balancerLoginRequest(ctx, account);
  const evidence = [request.key];
  const login = yield* attempt(answered(request));
  if (login.kind === 'ended') return notApplicable('inconclusive', 'the balancer does not serve the dashboard', evidence);
  const { view, http } = login.value;
  const meaning = classifyLoginResponse(view, http.headers['location']);
  if (meaning === 'refused')
    return fail('entry-login-fails', `every node accepts the login of ${account.id}, but the balancer's dashboard rejects it`, evidence);
  if (http.status >= 500)
    return fail('entry-login-fails', `every node accepts the login of ${account.id}, but the balancer returns ${http.status}`, evidence);
  if (meaning !== 'logged-in') return notApplicable('inconclusive', 'the balancer does not serve the dashboard', evidence);
  // The test case `sticky` tries the session itself.
  const session = hasStickySessions(ctx.cluster) ? undefined : yield* judgeSticky(ctx, account);
  if (session !== undefined && session.status !== 'pass') return session;
  const address = privateAddressIn(ctx, http.headers['location']);
  if (address !== undefined) return fail('redirects-to-node', `the login through the balancer sends the browser to ${address}`, evidence);
  return session ?? pass(`${account.id} can log in through the balancer`, evidence);
}
