import { groupBy, partition } from 'es-toolkit';
import { type Exchange, hasResponse, httpExchanges } from '../../../contracts/exchange.js';
import type { CheckContext } from '../../../engine/check.js';
import { afterAll, type Judging } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { toNode } from '../../../engine/probes/http.js';
import { fail, withData } from '../../../engine/results.js';
import { destinationName } from '../../../model/key.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { TestResult } from '../../../model/test-result.js';
import { type Delay, delayPatternOf } from '../../../patterns/delay-pattern.js';
import { distanceIn } from '../../../patterns/distance.js';
import { lateWhileOthersFast, PAUSE_MS } from '../../../patterns/pauses.js';
import type { Sample } from '../../../patterns/sample.js';
import { groupRequestsBySite } from '../../../patterns/series.js';
import { isMostOfKeptReads, isSlow, SLOW_THRESHOLDS_MS } from '../../../patterns/slow-thresholds.js';
import { MIN_SLOW_RESPONSES } from '../../../patterns/slowness.js';
import { countSeparateIncidents, netLengthMs, spanLengthMs } from '../../../patterns/time-spans.js';
import { maxRepeatedReads, repeatFailedRead, repeatSlowRead, slowReadToRepeat } from '../repeated-reads.js';
import { slowNodesIn } from '../slow-nodes.js';
import type { BalancerParityKind } from './kind.js';
import { slowerThanEveryNode } from './slowness.js';

type Result = TestResult<BalancerParityKind>;

/** Each repetition of a late read also sends a control request to every node. Larger clusters are not tested, to limit the load. */
const MAX_CONTROL_NODES = 8;

const controlNodes = ({ cluster }: CheckContext) => (probedNodes(cluster).length > MAX_CONTROL_NODES ? [] : probedNodes(cluster));

export const maxDelayRequests = (ctx: CheckContext): number => maxRepeatedReads(ctx, controlNodes(ctx).length);

const wholeSpans = (exchanges: readonly Exchange[]) => exchanges.map(({ fromMs, toMs }) => ({ fromMs, toMs }));

const nodeOf = ({ exchange }: Sample): string | undefined => exchange?.http?.servedBy?.node;

/** If all late responses came from one of several nodes, the delay is on the link to that node. */
function delayIn(samples: readonly Sample[], controls: readonly Exchange[]): (Delay & { readonly node?: string }) | undefined {
  const lateNodes = new Set(lateWhileOthersFast(samples, controls, SLOW_THRESHOLDS_MS.response).map(nodeOf));
  const [node] = lateNodes;
  const [fromNode, fromOtherNodes] = partition(samples, (sample) => nodeOf(sample) === node);
  const isOnlyOneNodeLate = node !== undefined && lateNodes.size === 1 && fromOtherNodes.length > 0;
  if (!isOnlyOneNodeLate) return delayPatternOf(samples, controls);
  const delay = delayPatternOf(fromNode, controls);
  return delay && { ...delay, node };
}

const readsOnOpenConnections = (exchanges: readonly Exchange[]) =>
  exchanges.filter(({ request }) => request.method === 'GET' && !request.fresh);

/** Returns `slow-to-connect` if most reads on already open connections took less than half the delay. Otherwise the balancer is `slow` in general. */
function classifySlowness(exchanges: readonly Exchange[], delayMs: number): 'slow' | 'slow-to-connect' {
  const isQuick = (read: Exchange): boolean => 2 * netLengthMs(read) < delayMs - (read.distanceMs ?? 0);
  const reads = readsOnOpenConnections(exchanges);
  return isMostOfKeptReads(reads.filter(isQuick).length, reads.length) ? 'slow-to-connect' : 'slow';
}

/** Returns what the distance costs a new connection, if the round trips of the handshake explain the delay. A slow balancer delays open connections too. */
function explainingDistanceMs(exchanges: readonly Exchange[], delayMs: number): number | undefined {
  const distanceMs = exchanges.find(({ request }) => request.fresh)?.distanceMs ?? 0;
  const isMostlyHandshake = readsOnOpenConnections(exchanges).some((read) => 2 * spanLengthMs(read) < delayMs);
  return isMostlyHandshake && !isSlow(delayMs - distanceMs, 'response') ? distanceMs : undefined;
}

/**
 * Refines a result with all traffic that the run sent through the balancer. A failed or late read is repeated, to find a pattern.
 * A pass becomes a failure if the balancer delays responses while the nodes respond in time.
 */
export function* withDelayPattern(ctx: CheckContext, result: Result): Judging<Result> {
  // `afterAll` waits until the other checks are idle. Some checks send their reads only after that first wait.
  // `classifySlowness` needs those reads, so this case waits twice.
  if (result.code === 'too-slow') yield* afterAll();
  const responses = yield* afterAll();
  const observations = [...responses.all()].filter(({ question }) => question.kind === 'http');
  const unmarked = httpExchanges(observations).filter(({ request }) => request.chat === undefined);
  const distance = distanceIn(ctx, unmarked);
  const reads = distance.mark(unmarked);
  const [viaBalancer, direct] = partition(reads.filter(hasResponse), ({ request }) => request.to.kind === 'balancer');
  if (result.code === 'too-slow') {
    const { ms: delayMs = 0 } = result.data;
    const distanceMs = explainingDistanceMs(viaBalancer, delayMs);
    return withData(result, { delay: classifySlowness(viaBalancer, delayMs), ...omitUndefined({ distanceMs }) });
  }
  const balancerObservations = observations.filter(({ question }) => question.factors.entry === 'balancer');
  const groups = groupRequestsBySite(balancerObservations, ctx.cluster);
  const samples = groups.find(({ site }) => site.every(({ kind }) => kind === 'balancer'))?.samples ?? [];
  if (result.status !== 'pass' || samples.some(({ failed }) => failed)) {
    // The repetitions do not change this result. The diagnosis uses them later to find a pattern in the failures.
    yield* repeatFailedRead(ctx, { kind: 'balancer' }, samples, reads);
    return result;
  }
  const nodes = controlNodes(ctx).map(({ id }) => toNode(id));
  const slowNodes = slowNodesIn(direct);
  // A node that is also slow when called directly explains its own late responses.
  const readsServedByFastNodes = viaBalancer.filter(({ http }) => !slowNodes.has(http.servedBy?.node ?? ''));
  const wasRateLimited = balancerObservations.some(({ admission }) => admission?.limited);
  if (nodes.length === 0 || wasRateLimited) return result;
  const byNode = Object.values(groupBy(direct, ({ request }) => destinationName(request.to)));
  const readKeys = readsServedByFastNodes.map(({ request }) => request.key);
  // The allowance for distance is generous, and grows with slow nodes. It must not excuse a delay that stands out without it.
  const slow =
    slowerThanEveryNode(wholeSpans(readsServedByFastNodes), byNode.map(wholeSpans), readKeys) ??
    slowerThanEveryNode(readsServedByFastNodes, byNode, readKeys);
  // A shorter delay is confirmed by the repetitions below.
  const isBeyondDoubt =
    isSlow((slow?.data.ms ?? 0) - (slow?.data.distanceMs ?? 0), 'responseOnBusyMachine') &&
    countSeparateIncidents(readsServedByFastNodes) >= MIN_SLOW_RESPONSES;
  if (slow !== undefined && isBeyondDoubt) return withData(slow, { delay: 'slow' });
  const lateRead = slowReadToRepeat(readsServedByFastNodes, direct);
  if (lateRead === undefined) return result;
  const delay = yield* repeatSlowRead(ctx, lateRead, nodes, distance, delayIn);
  if (delay === undefined) return result;
  const { pattern, ms, late, detail } = delay;
  // A few pauses may hit the same node by chance. If earlier pauses involved several nodes, no node is named.
  const nodesWithEarlierPauses = new Set(
    lateWhileOthersFast(distance.markGenerously(viaBalancer), direct, PAUSE_MS).flatMap(({ http }) => http.servedBy?.node ?? []),
  );
  const node = pattern === 'pauses' && nodesWithEarlierPauses.size > 1 ? undefined : delay.node;
  const reason = `${lateRead.request.method} ${lateRead.request.path} through the balancer${node ? ` to ${node}` : ''}, compared with the nodes directly: ${detail}`;
  const evidence = late.map(({ key }) => key);
  const mayBeSlowToConnect = pattern === 'slow' && !node && lateRead.request.fresh;
  return fail('delayed', reason, evidence, {
    delay: mayBeSlowToConnect ? classifySlowness(viaBalancer, ms) : pattern,
    ms,
    ...omitUndefined({ servedNode: node }),
  });
}
