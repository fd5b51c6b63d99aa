import type { CheckContext } from '../../checks/core/check.js';
import { type Judging, observeAll } from '../../checks/core/judging.js';
import { nodesBehind, testUserOf } from '../../checks/core/nodes.js';
import { reloadRequest } from '../../checks/probes/dashboard.js';
import { toNode } from '../../checks/probes/http.js';
import type { DashboardAccount } from '../../cluster-file/cluster.js';
import { requestKey } from '../../model/key.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { changesCluster } from '../permissions.js';
import type { SpecTest } from '../step-call.js';
import { stepTargets } from '../targets.js';
import { sessionName } from './http-request.js';

export interface Reload {
  readonly account: DashboardAccount;
  readonly nodes: readonly string[];
}

/**
 * Returns the nodes that must reload the test user's configuration after a spec test that changes the cluster, and the dashboard account for it.
 * A node caches what it has listed for a user even after a cleanup has deleted it, and the next run would report that as stale configuration.
 */
export function reloadAfter({ ctx, spec, origin }: SpecTest): Reload | undefined {
  if (!changesCluster(spec)) return undefined;
  const username = testUserOf(ctx.cluster)?.username;
  const account = ctx.cluster.dashboards?.find((candidate) => candidate.username === username);
  const targets = spec.steps.flatMap((step) => stepTargets(ctx, step, origin));
  return account && { account, nodes: [...new Set(targets.flatMap((to) => nodesBehind(ctx, to)))] };
}

/** The responses do not matter: released nodes reload and then return 500. */
export function* sendReload(ctx: CheckContext, { account, nodes }: Reload, testId: string): Judging<void> {
  const step = { isFollowUp: true, exclusiveTest: testId, cleanup: { acceptedStatuses: [] } } as const;
  const requests = nodes.map((node): HttpRequest => {
    const request = { ...reloadRequest(ctx, node, account, testId), jar: sessionName(account.id, toNode(node)) };
    return { ...request, key: requestKey({ ...request, nth: testId }), step };
  });
  yield* observeAll(requests);
}
