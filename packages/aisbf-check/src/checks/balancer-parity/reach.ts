import { omitUndefined } from '../../model/omit-undefined.js';
import { oncePer } from '../../model/once.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import type { Judging } from '../core/judging.js';
import { probedNodes } from '../core/nodes.js';
import { fail, notApplicable, pass, undeclared, unknown } from '../core/results.js';
import { nodeRoot, requestsToMeetAll } from '../scenarios/balancer-roots.js';
import { freshClients, isAffinityByToken } from '../scenarios/fresh-clients.js';
import type { BalancedRequest, RootTraffic } from '../scenarios/root-traffic.js';
import type { BalancerParityKind } from './kind.js';
import { nothingCame, tally } from './tally.js';

const INFERRED = ' (inferred: its responses are unique, and no header names it)';

/**
 * What other clients show of a node that got nothing from this one: balancers may send a client always to the same node, by its address, a header
 * or the path. That is no fault.
 */
function* judgeByOthers(ctx: CheckContext, traffic: RootTraffic, node: string): Judging<TestResult<BalancerParityKind>> {
  const others = yield* freshClients(ctx, undefined);
  const all = [...traffic.balanced, ...others];
  const evidence = all.map(({ request }) => request.key);
  const nodesMet = (requests: readonly BalancedRequest[]): readonly string[] => requests.flatMap(({ served }) => served?.node ?? []);
  const [own, reached] = [tally(nodesMet(traffic.balanced)), tally(nodesMet(all))];
  const by = all.some(({ http }) => http?.servedBy !== undefined) ? ('header' as const) : ('effect' as const);
  const declared = ctx.cluster.nodes.find(({ id }) => id === node)?.standby;
  const data = { requests: all.length, reached, by, ...omitUndefined({ standby: declared }) };
  const met = Object.keys(reached);
  const here = reached[node] ?? 0;
  const one = `all ${traffic.balanced.length} requests of this client went to ${Object.keys(own).join(', ') || 'others'}`;
  if (here > 0)
    return pass(`${here} of ${others.length} requests of other clients reached ${node}; ${one} (affinity, or a cache)`, evidence, data);
  if (declared === true) {
    const reason = `${node} is a standby, and none of ${all.length} requests through the balancer reached it`;
    return notApplicable('inconclusive', reason, evidence, { ...data, because: 'standby' });
  }
  // Nodes that respond alike may be one node, or all of them.
  if (met.length === 0) return undeclared('upstreamHeader', `only one node was seen to respond, so ${node} is not judged`, evidence);
  if (met.length === 1) {
    const reason = `${one}, and so did those of other clients sent from here: affinity or a standby looks like this, so ${node} is not judged`;
    return notApplicable('inconclusive', reason, evidence, { ...data, because: 'one-node-only' });
  }
  if (isAffinityByToken(all)) {
    const reason = `each declared token always reached the same node, and none of them ${node}: that is affinity, so ${node} is not judged`;
    return notApplicable('inconclusive', reason, evidence, { ...data, because: 'one-node-only' });
  }
  const inferred = by === 'header' ? '' : INFERRED;
  const reason = `none of ${all.length} requests through the balancer reached ${node}, which responds directly${inferred}`;
  return fail('node-not-reached', reason, evidence, data);
}

/** Which nodes the requests met: the same for every node, and there are more requests than nodes. */
const metBy = oncePer(({ balanced }: RootTraffic) => ({
  evidence: balanced.map(({ request }) => request.key),
  reached: tally(balanced.flatMap(({ served }) => served?.node ?? [])),
}));

/** Whether the balancer sends anything to that node. */
export function* judgeReach(ctx: CheckContext, traffic: RootTraffic, node: string): Judging<TestResult<BalancerParityKind>> {
  const { balanced, direct, unique, maybeNodes } = traffic;
  const isDeclared = ctx.cluster.entry?.upstreamHeader !== undefined;
  if (balanced.length === 0 && isDeclared) return nothingCame(traffic);
  const isNamed = balanced.some(({ http }) => http?.servedBy !== undefined);
  // Without a header only what a node does unlike all others tells it from them.
  const byEffect = !isNamed && unique.has(node);
  if (!isDeclared && !byEffect)
    return undeclared('upstreamHeader', 'cannot identify the upstream: no header names it, and all nodes respond alike');
  const { evidence, reached } = metBy(traffic);
  const data = { requests: balanced.length, reached, by: byEffect ? 'effect' : 'header' };
  const inferred = byEffect ? INFERRED : '';
  const here = reached[node] ?? 0;
  if (here > 0) return pass(`${here} of ${balanced.length} requests through the balancer reached ${node}${inferred}`, evidence, data);
  const inconclusive = (because: string, reason: string, first: readonly string[] = []) =>
    unknown('inconclusive', reason, [...first, ...evidence], { ...data, because });

  if (maybeNodes.size > 0) {
    const upstreams = [...maybeNodes].toSorted();
    const reason = `cannot identify the upstream: the balancer names ${upstreams.join(', ')}, and no node in the cluster file has that name`;
    return undeclared('upstream', reason, evidence, { upstreams });
  }
  // A cache in the balancer responds as a node would, and names none. Other clients request addresses that it does not hold.
  const isCached = ({ http, verdict, isForeign }: BalancedRequest) => http?.status === 200 && verdict === undefined && !isForeign;
  const hasName = ({ http }: BalancedRequest) => http?.servedBy !== undefined;
  if (!byEffect && balanced.every(isCached) && !balanced.every(hasName) && direct.get(node)?.[0]?.http !== undefined) {
    const named = (yield* freshClients(ctx, undefined)).filter(hasName);
    if (named.length >= requestsToMeetAll(probedNodes(ctx.cluster).length)) return yield* judgeByOthers(ctx, traffic, node);
  }
  if (!isNamed && !byEffect) return inconclusive('header-missing', 'no response through the balancer names its upstream');
  if (byEffect && balanced.every(({ http, isForeign }) => http === undefined || isForeign))
    return inconclusive('no-node-answered', 'no node responded through the balancer');
  if (direct.get(node)?.[0]?.http === undefined)
    return inconclusive('node-does-not-answer', `${node} does not respond directly either`, [nodeRoot(ctx, node).key]);
  // What the balancer says by itself reached nobody.
  const passedOn = balanced.filter(({ http, isForeign }) => (byEffect ? http !== undefined && !isForeign : http?.servedBy !== undefined));
  if (passedOn.length < requestsToMeetAll(probedNodes(ctx.cluster).length))
    return inconclusive('too-few-requests', 'too few requests through the balancer for a result');
  return yield* judgeByOthers(ctx, traffic, node);
}
