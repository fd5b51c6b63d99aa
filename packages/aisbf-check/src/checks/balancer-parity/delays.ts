import { partition } from 'es-toolkit';
import { type Exchange, hasResponse, httpExchanges } from '../../contracts/exchange.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { TestResult } from '../../model/test-result.js';
import { type Delay, delayPatternOf } from '../../patterns/delay-pattern.js';
import { lateAlone, PAUSE_MS } from '../../patterns/pauses.js';
import type { Sample } from '../../patterns/sample.js';
import { seriesOf } from '../../patterns/series.js';
import { SLOW_THRESHOLDS_MS } from '../../patterns/slow-thresholds.js';
import type { CheckContext } from '../core/check.js';
import { afterAll, type Judging } from '../core/judging.js';
import { probedNodes } from '../core/nodes.js';
import { fail, withData } from '../core/results.js';
import { toNode } from '../probes/http.js';
import { lateReadIn, maxRepeatedReads, repeatFailed, repeatLate } from '../scenarios/repeated-reads.js';
import { slowNodesIn } from '../scenarios/slow-nodes.js';
import type { BalancerParityKind } from './kind.js';

type Result = TestResult<BalancerParityKind>;

/** Any node may cause a delay, so every round also probes each node directly as a control. With more nodes that would be too much load. */
const MAX_CONTROL_NODES = 8;

const controlNodes = ({ cluster }: CheckContext) => (probedNodes(cluster).length > MAX_CONTROL_NODES ? [] : probedNodes(cluster));

export const maxDelayRequests = (ctx: CheckContext): number => maxRepeatedReads(ctx, controlNodes(ctx).length);

const nodeOf = ({ exchange }: Sample): string | undefined => exchange?.http?.servedBy?.node;

/** Finds the pattern of the delays. If all late responses came from one of several nodes, the delay is on the link to that node. */
function delayIn(samples: readonly Sample[], controls: readonly Exchange[]): (Delay & { readonly node?: string }) | undefined {
  const [node, ...otherLateNodes] = new Set(lateAlone(samples, controls, SLOW_THRESHOLDS_MS.response).map(nodeOf));
  const [fromNode, others] = partition(samples, (one) => nodeOf(one) === node);
  if (node === undefined || otherLateNodes.length > 0 || others.length === 0) return delayPatternOf(samples, controls);
  const delay = delayPatternOf(fromNode, controls);
  return delay && { ...delay, node };
}

/** Tells slow connecting from general slowness: only connecting is slow if a read on an open connection took less than half of `ms`. */
const classifySlowness = (exchanges: readonly Exchange[], ms: number): 'slow' | 'slow-to-connect' =>
  exchanges.some(({ request, tookMs }) => request.method === 'GET' && !request.fresh && 2 * tookMs < ms) ? 'slow-to-connect' : 'slow';

/**
 * Refines a result with all traffic that the run sent through the balancer. It repeats a read that failed or was late to find a pattern,
 * and turns a pass into a failure if the balancer delays responses that the nodes serve in time.
 */
export function* withDelayPattern(ctx: CheckContext, result: Result): Judging<Result> {
  // Wait an extra turn: the checks that send reads on open connections wait for all other checks themselves.
  if (result.code === 'too-slow') yield* afterAll();
  const observations = [...(yield* afterAll()).all()].filter(({ question }) => question.kind === 'http');
  const all = httpExchanges(observations).filter(({ request }) => request.chat === undefined);
  const [viaBalancer, direct] = partition(all.filter(hasResponse), ({ request }) => request.to.kind === 'balancer');
  if (result.code === 'too-slow') return withData(result, { delay: classifySlowness(viaBalancer, result.data.ms ?? 0) });
  const balanced = observations.filter(({ question }) => question.factors.entry === 'balancer');
  const { samples = [] } = seriesOf(balanced, ctx.cluster).find(({ site }) => site.every(({ kind }) => kind === 'balancer')) ?? {};
  if (result.status !== 'pass' || samples.some(({ failed }) => failed)) {
    yield* repeatFailed(ctx, { kind: 'balancer' }, samples, all);
    return result;
  }
  const nodes = controlNodes(ctx).map(({ id }) => toNode(id));
  const slowNodes = slowNodesIn(direct);
  const unexplained = viaBalancer.filter(({ http }) => !slowNodes.has(http.servedBy?.node ?? ''));
  const wasRateLimited = balanced.some(({ admission }) => admission?.limited);
  const lateRead = nodes.length === 0 || wasRateLimited ? undefined : lateReadIn(unexplained, direct);
  const delay = lateRead && (yield* repeatLate(ctx, lateRead, nodes, delayIn));
  if (lateRead === undefined || delay === undefined) return result;
  const { pattern, ms, late, detail } = delay;
  // A few pauses may hit the same node by chance. If earlier pauses involved several nodes, no node is named.
  const nodesWithEarlierPauses = new Set(lateAlone(viaBalancer, direct, PAUSE_MS).flatMap(({ http }) => http.servedBy?.node ?? []));
  const node = pattern === 'pauses' && nodesWithEarlierPauses.size > 1 ? undefined : delay.node;
  const reason = `${lateRead.request.method} ${lateRead.request.path} through the balancer${node ? ` to ${node}` : ''}, compared with the nodes directly: ${detail}`;
  const evidence = late.map(({ key }) => key);
  return fail('delayed', reason, evidence, {
    delay: pattern === 'slow' && !node && lateRead.request.fresh ? classifySlowness(viaBalancer, ms) : pattern,
    ms,
    ...omitUndefined({ servedNode: node }),
  });
}
