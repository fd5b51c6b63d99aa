import type { DashboardAccount } from '../../cluster-file/cluster.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { hasStickySessions } from '../core/choices.js';
import type { Judging } from '../core/judging.js';
import { fail, notApplicable, pass, unknown } from '../core/results.js';
import { sessionRequest } from '../probes/dashboard.js';
import type { DashboardSessionKind } from './kind.js';
import { type Group, sessionsOf } from './sessions.js';

/** The sessions that more than half of the nodes accept; undefined where there is no such majority. */
function majorityOf(groups: readonly Group[]): Group | undefined {
  const all = groups.reduce((sum, { nodes }) => sum + nodes.length, 0);
  return groups.find(({ nodes }) => nodes.length * 2 > all);
}

/** Whether a node accepts sessions that other nodes gave, as most of them do. */
export function* judgeHonoured(ctx: CheckContext, node: string, account: DashboardAccount): Judging<TestResult<DashboardSessionKind>> {
  const { anchors, accepted, groups } = yield* sessionsOf(ctx, account);
  const own = accepted.get(node);
  if (own?.kind === 'ended') return own.verdict;
  const honours = own?.value ?? [];
  const evidence = anchors.map((from) => sessionRequest(ctx, node, account, from).key);
  const others = anchors.filter((from) => from !== node).join(', ');
  const refused = anchors.filter((from) => !honours.includes(from));
  if (refused.length === 0)
    return others === ''
      ? unknown('inconclusive', `no other node than ${node} gave a session`, evidence, { because: 'nobody-to-compare-with' })
      : pass(`${node} accepts sessions of ${others}`, evidence, { honours, anchors });
  if (hasStickySessions(ctx.cluster) && !refused.includes(node))
    return notApplicable('inconclusive', `${node} accepts no session of ${refused.join(', ')}, and sessions are sticky`, evidence, {
      because: 'sticky-sessions',
    });

  const data = { honours, anchors, groups: groups.map(({ nodes }) => nodes) };
  const majority = majorityOf(groups);
  if (majority === undefined)
    return fail('differs-no-majority', `${node} accepts no session of ${others}, and the nodes have no majority`, evidence, data);
  return majority.nodes.includes(node)
    ? pass(`${node} accepts what most nodes accept`, evidence, data)
    : fail('session-refused', `${node} accepts no session of ${refused.join(', ')}`, evidence, data);
}
