import { type Check, defineCheck } from '../core/check.js';
import { hasStickySessions } from '../core/choices.js';
import { noneDeclared } from '../core/declare.js';
import { probedNodes } from '../core/nodes.js';
import { needMissing } from '../core/results.js';
import { judgeHonoured } from './honoured.js';
import type { DashboardSessionKind } from './kind.js';
import { judgeLogin } from './login.js';
import { MAX_ANCHORS } from './sessions.js';
import { judgeSticky, SESSION_CONNECTIONS } from './sticky.js';

const CHECK = 'dashboard-session';
const STICKY = 'sticky';

/**
 * Logs each dashboard account in on each node (part `login`), and tests that each node accepts the sessions of other nodes (`honoured`).
 * If the cluster file declares sticky sessions, it also tests that a session stays valid through the balancer (`sticky`).
 */
export const dashboardSession: Check<DashboardSessionKind> = defineCheck({
  id: CHECK,
  title: 'every node accepts a dashboard login of every other node',
  layer: 'auth',
  severity: 'error',
  version: 1,
  notApplicable(ctx) {
    if ((ctx.cluster.dashboards ?? []).length === 0) return noneDeclared('dashboard');
    return probedNodes(ctx.cluster).length < 2 ? 'it needs two nodes, and only one is probed' : undefined;
  },
  needs: () => [[]],
  cells({ cluster }) {
    const accounts = (cluster.dashboards ?? []).map(({ id }) => ({ check: CHECK, identity: id }));
    return [
      ...probedNodes(cluster).flatMap(({ id: node }) =>
        accounts.flatMap((account) => ['login', 'honoured'].map((part) => ({ ...account, node, part }))),
      ),
      ...(hasStickySessions(cluster) ? accounts.map((account) => ({ ...account, entry: 'balancer' as const, part: STICKY })) : []),
    ];
  },
  // The test cases of one account share their logins and session requests.
  sharesCost: ({ identity, part }) => (part === STICKY ? undefined : identity),
  worstCase: ({ part }, ctx) => ({
    requests: part === STICKY ? 1 + SESSION_CONNECTIONS : probedNodes(ctx.cluster).length * (1 + MAX_ANCHORS),
    completions: 0,
  }),
  *judge({ node = '', identity, part }, ctx) {
    const account = ctx.cluster.dashboards?.find(({ id }) => id === identity);
    if (account === undefined) return needMissing('a dashboard identity', `${identity} is not declared`);
    if (part === STICKY) return yield* judgeSticky(ctx, account);
    const login = yield* judgeLogin(ctx, node, account);
    return part === 'login' || login.status === 'not-applicable' ? login : yield* judgeHonoured(ctx, node, account);
  },
});
