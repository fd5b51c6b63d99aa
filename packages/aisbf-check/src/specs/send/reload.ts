import type { DashboardAccount } from '../../cluster-file/cluster.js';
import type { CheckContext } from '../../engine/check.js';
import { type Judging, observeAll } from '../../engine/judging.js';
import { nodesReachedThrough, testUserOf } from '../../engine/nodes.js';
import { reloadRequest } from '../../engine/probes/dashboard.js';
import { toNode } from '../../engine/probes/http.js';
import { requestKey } from '../../model/key.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { changesCluster } from '../permissions.js';
import type { SpecTest } from '../step-call.js';
import { stepTargets } from '../targets.js';
import { sessionName } from './http-request.js';

// Nodes keep configuration that a cleanup deleted in their caches, and the next run would report it as stale.

/** The nodes that must reload, and the test user's dashboard account, which requests the reload. */
export interface Reload {
  readonly account: DashboardAccount;
  readonly nodes: readonly string[];
}

/** Returns undefined if the spec changes nothing, or if the test user has no dashboard account. */
export function planReloadAfter({ ctx, spec, origin }: SpecTest): Reload | undefined {
  if (!changesCluster(spec)) return undefined;
  const username = testUserOf(ctx.cluster)?.username;
  const account = ctx.cluster.dashboards?.find((candidate) => candidate.username === username);
  const targets = spec.steps.flatMap((step) => stepTargets(ctx, step, origin));
  const nodes = [...new Set(targets.flatMap((to) => nodesReachedThrough(ctx, to)))];
  return account && { account, nodes };
}

/** The responses are ignored, because AISBF returns 500 even after it reloads. */
export function* sendReload(ctx: CheckContext, { account, nodes }: Reload, testId: string): Judging<void> {
  // These options mark the requests as the test's cleanup. The runner sends a cleanup without queueing, even after Ctrl-C.
  const step = { isFollowUp: true, exclusiveTest: testId, cleanup: { acceptedStatuses: [] } } as const;
  const requests = nodes.map((node): HttpRequest => {
    const request = { ...reloadRequest(ctx, node, account, testId), jar: sessionName(account.id, toNode(node)) };
    return { ...request, key: requestKey({ ...request, nth: testId }), step };
  });
  yield* observeAll(requests);
}
