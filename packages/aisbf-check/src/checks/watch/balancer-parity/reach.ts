import { countBy } from 'es-toolkit';
import { nodeRootRequest, requestsToReachAllNodes } from '../../../engine/balancer/balancer-roots.js';
import type { BalancedRequest, RootTraffic } from '../../../engine/balancer/root-traffic.js';
import type { CheckContext } from '../../../engine/check.js';
import type { Judging } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { fail, notApplicable, pass, skippedForMissingSetting, unknown } from '../../../engine/results.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import { memoizePerObject } from '../../../model/once.js';
import type { TestResult } from '../../../model/test-result.js';
import { isAffinityByToken, probeAsFreshClients } from './fresh-clients.js';
import type { BalancerParityKind } from './kind.js';
import { noTrafficResult } from './no-traffic.js';

const INFERRED_NOTE = ' (recognised by its responses, because no header names the node)';

function countByNode(requests: readonly BalancedRequest[]): Readonly<Record<string, number>> {
  const nodes = requests.flatMap(({ served }) => served?.node ?? []);
  return countBy(nodes, (node) => node);
}

/**
 * Evaluates a node that got none of this tool's requests. A balancer may pin each client to one node by address, header or path, and such
 * affinity is not a fault. So this function sends more requests that seem to come from other clients.
 */
function* judgeWithOtherClients(ctx: CheckContext, traffic: RootTraffic, node: string): Judging<TestResult<BalancerParityKind>> {
  const otherClientRequests = yield* probeAsFreshClients(ctx, undefined);
  const allRequests = [...traffic.balanced, ...otherClientRequests];
  const evidence = allRequests.map(({ request }) => request.key);
  const [reachedByThisClient, reached] = [countByNode(traffic.balanced), countByNode(allRequests)];
  const by = allRequests.some(({ http }) => http?.servedBy !== undefined) ? ('header' as const) : ('effect' as const);
  const isStandby = ctx.cluster.nodes.find(({ id }) => id === node)?.standby;
  const data = { requests: allRequests.length, reached, by, ...omitUndefined({ standby: isStandby }) };
  const reachedNodes = Object.keys(reached);
  const hits = reached[node] ?? 0;
  const affinityText = `all ${traffic.balanced.length} requests of this client went to ${Object.keys(reachedByThisClient).join(', ') || 'others'}`;
  if (hits > 0)
    return pass(
      `${hits} of ${otherClientRequests.length} requests of other clients reached ${node}; ${affinityText} (affinity, or a cache)`,
      evidence,
      data,
    );
  if (isStandby === true) {
    const reason = `${node} is a standby, and none of ${allRequests.length} requests through the balancer reached it`;
    return notApplicable('inconclusive', reason, evidence, { ...data, because: 'standby' });
  }
  // Without an upstream header, identical responses may come from one node or from all of them.
  if (reachedNodes.length === 0)
    return skippedForMissingSetting('upstreamHeader', `only one node was seen to respond, so ${node} is not judged`, evidence);
  if (reachedNodes.length === 1) {
    const reason = `${affinityText}; the same holds for other clients on this machine. The balancer may use affinity, or ${node} may be a standby, so it is not judged`;
    return notApplicable('inconclusive', reason, evidence, { ...data, because: 'one-node-only' });
  }
  if (isAffinityByToken(allRequests)) {
    const reason = `each declared token always reached the same node, and none of them ${node}: that is affinity, so ${node} is not judged`;
    return notApplicable('inconclusive', reason, evidence, { ...data, because: 'one-node-only' });
  }
  const inferred = by === 'header' ? '' : INFERRED_NOTE;
  const reason = `none of ${allRequests.length} requests through the balancer reached ${node}, which responds directly${inferred}`;
  return fail('node-not-reached', reason, evidence, data);
}

/** The test cases of all nodes need the same counts. */
const countReachedNodes = memoizePerObject(({ balanced }: RootTraffic) => ({
  evidence: balanced.map(({ request }) => request.key),
  reached: countByNode(balanced),
}));

export function* judgeReach(ctx: CheckContext, traffic: RootTraffic, node: string): Judging<TestResult<BalancerParityKind>> {
  const { balanced, direct, unique, maybeNodes } = traffic;
  const isHeaderDeclared = ctx.cluster.entry?.upstreamHeader !== undefined;
  if (balanced.length === 0 && isHeaderDeclared) return noTrafficResult(traffic);
  const hasUpstreamHeader = balanced.some(({ http }) => http?.servedBy !== undefined);
  // Without an upstream header, a node can be recognized only if its response differs from those of all other nodes.
  const isInferred = !hasUpstreamHeader && unique.has(node);
  if (!isHeaderDeclared && !isInferred)
    return skippedForMissingSetting('upstreamHeader', 'cannot identify the upstream: no header names it, and all nodes respond alike');
  const { evidence, reached } = countReachedNodes(traffic);
  const data = { requests: balanced.length, reached, by: isInferred ? 'effect' : 'header' };
  const inferred = isInferred ? INFERRED_NOTE : '';
  const hits = reached[node] ?? 0;
  if (hits > 0) return pass(`${hits} of ${balanced.length} requests through the balancer reached ${node}${inferred}`, evidence, data);
  const inconclusive = (because: string, reason: string, extraEvidence: readonly string[] = []) =>
    unknown('inconclusive', reason, [...extraEvidence, ...evidence], { ...data, because });

  if (maybeNodes.size > 0) {
    const upstreams = [...maybeNodes].toSorted();
    const reason = `cannot identify the upstream: the balancer names ${upstreams.join(', ')}, and no node in the cluster file has that name`;
    return skippedForMissingSetting('upstream', reason, evidence, { upstreams });
  }
  const respondsDirectly = direct.get(node)?.[0]?.http !== undefined;
  const isNormalResponse = ({ http, result, isForeign }: BalancedRequest) => http?.status === 200 && result === undefined && !isForeign;
  const namesUpstream = ({ http }: BalancedRequest) => http?.servedBy !== undefined;
  // A cache in the balancer responds like a node but names no upstream. The requests of other clients use URLs that are not cached.
  const mayBeCached = !isInferred && balanced.every(isNormalResponse) && !balanced.every(namesUpstream);
  if (mayBeCached && respondsDirectly) {
    const otherClientRequests = yield* probeAsFreshClients(ctx, undefined);
    const requestsWithUpstream = otherClientRequests.filter(namesUpstream);
    if (requestsWithUpstream.length >= requestsToReachAllNodes(probedNodes(ctx.cluster).length))
      return yield* judgeWithOtherClients(ctx, traffic, node);
  }
  if (!hasUpstreamHeader && !isInferred) return inconclusive('header-missing', 'no response through the balancer names its upstream');
  if (isInferred && balanced.every(({ http, isForeign }) => http === undefined || isForeign))
    return inconclusive('no-node-answered', 'no node responded through the balancer');
  if (!respondsDirectly)
    return inconclusive('node-does-not-answer', `${node} does not respond directly either`, [nodeRootRequest(ctx, node).key]);
  // Responses that the balancer generated itself did not reach any node.
  const forwarded = balanced.filter(({ http, isForeign }) =>
    isInferred ? http !== undefined && !isForeign : http?.servedBy !== undefined,
  );
  if (forwarded.length < requestsToReachAllNodes(probedNodes(ctx.cluster).length))
    return inconclusive('too-few-requests', 'too few requests through the balancer for a result');
  return yield* judgeWithOtherClients(ctx, traffic, node);
}
