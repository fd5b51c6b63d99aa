import type { DashboardAccount } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import { hasStickySessions } from '../../../engine/choices.js';
import type { Judging } from '../../../engine/judging.js';
import { sessionRequest } from '../../../engine/probes/dashboard.js';
import { fail, notApplicable, pass, unknown } from '../../../engine/results.js';
import type { TestResult } from '../../../model/test-result.js';
import type { DashboardSessionKind } from './kind.js';
import { logInToDashboards } from './open-dashboards.js';
import { acceptsOwnSession, logInAndTrySessions, type SessionGroup } from './sessions.js';

function majorityOf(groups: readonly SessionGroup[]): SessionGroup | undefined {
  const nodeCount = groups.reduce((sum, { nodes }) => sum + nodes.length, 0);
  return groups.find(({ nodes }) => nodes.length * 2 > nodeCount);
}

/** Nodes that accept the same sessions form a group. A node outside the majority group fails. */
export function* judgeSessionAccepted(
  ctx: CheckContext,
  node: string,
  account: DashboardAccount,
): Judging<TestResult<DashboardSessionKind>> {
  const { anchors, accepted, groups } = yield* logInAndTrySessions(ctx, account);
  const outcome = accepted.get(node);
  if (outcome?.kind === 'ended') return outcome.verdict;
  const acceptedIssuers = outcome?.value ?? [];
  const evidence = anchors.map((issuer) => sessionRequest(ctx, node, account, issuer).key);
  const otherIssuers = anchors.filter((issuer) => issuer !== node).join(', ');
  const refusedIssuers = anchors.filter((issuer) => !acceptedIssuers.includes(issuer));
  const issuerData = { honours: acceptedIssuers, anchors };
  if (refusedIssuers.length === 0)
    return otherIssuers === ''
      ? unknown('inconclusive', `no node other than ${node} issued a session`, evidence, { because: 'nobody-to-compare-with' })
      : pass(`${node} accepts sessions of ${otherIssuers}`, evidence, issuerData);
  // With sticky sessions a client stays on one node, so a node needs to accept only its own sessions.
  if (hasStickySessions(ctx.cluster) && !refusedIssuers.includes(node))
    return notApplicable('inconclusive', `${node} accepts no session of ${refusedIssuers.join(', ')}, and sessions are sticky`, evidence, {
      because: 'sticky-sessions',
    });

  const data = { ...issuerData, groups: groups.map(({ nodes }) => nodes) };
  const majority = majorityOf(groups);
  if (majority === undefined)
    return fail('differs-no-majority', `${node} accepts no session of ${otherIssuers}, and the nodes have no majority`, evidence, data);
  if (majority.nodes.includes(node)) return pass(`${node} accepts what most nodes accept`, evidence, data);

  // A node with a secret of its own accepts its own session. A node that gets no cookies does not. An issuer has been tested for this already.
  const nodesWithLogin = (yield* logInToDashboards(ctx, account)).value;
  const hasUntestedSession = nodesWithLogin.includes(node) && !anchors.includes(node);
  const acceptsOwn = hasUntestedSession ? yield* acceptsOwnSession(ctx, node, account) : undefined;
  const reason = `${node} accepts no session of ${refusedIssuers.join(', ')}`;
  if (acceptsOwn === undefined) return fail('session-refused', reason, evidence, data);
  return fail('session-refused', reason, [...evidence, sessionRequest(ctx, node, account, node).key], {
    ...data,
    anchors: [...anchors, node],
    honours: acceptsOwn ? [...acceptedIssuers, node] : acceptedIssuers,
  });
}
