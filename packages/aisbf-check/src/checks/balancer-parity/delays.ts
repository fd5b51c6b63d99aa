import { partition } from 'es-toolkit';
import { type Exchange, hasResponse, httpExchanges } from '../../contracts/exchange.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { TestResult } from '../../model/test-result.js';
import { type Delay, delayPatternOf } from '../../patterns/delay-pattern.js';
import { lateAlone, PAUSE_MS } from '../../patterns/pauses.js';
import type { Sample } from '../../patterns/sample.js';
import { seriesOf } from '../../patterns/series.js';
import { SLOW_MS } from '../../patterns/slowness.js';
import type { CheckContext } from '../core/check.js';
import { afterAll, type Judging } from '../core/judging.js';
import { probedNodes } from '../core/nodes.js';
import { fail, withData } from '../core/results.js';
import { toNode } from '../probes/http.js';
import { lateReadIn, mostRepeats, repeatFailed, repeatLate } from '../scenarios/repeated-reads.js';
import { slowNodesIn } from '../scenarios/slow-nodes.js';
import type { BalancerParityKind } from './kind.js';

type Result = TestResult<BalancerParityKind>;

/** Any node may be what delays a request, so each one is a control in every round. With more of them that is a load. */
const MAX_NODES = 8;

const controlsOf = ({ cluster }: CheckContext) => (probedNodes(cluster).length > MAX_NODES ? [] : probedNodes(cluster));

export const repeatedRequests = (ctx: CheckContext): number => mostRepeats(ctx, controlsOf(ctx).length);

const nodeOf = ({ exchange }: Sample): string | undefined => exchange?.http?.servedBy?.node;

/** Where all late responses came from one of several nodes, it is the link to that node. */
function delayIn(own: readonly Sample[], controls: readonly Exchange[]): (Delay & { readonly node?: string }) | undefined {
  const [node, ...more] = new Set(lateAlone(own, controls, SLOW_MS).map(nodeOf));
  const [there, others] = partition(own, (one) => nodeOf(one) === node);
  if (node === undefined || more.length > 0 || others.length === 0) return delayPatternOf(own, controls);
  const delay = delayPatternOf(there, controls);
  return delay && { ...delay, node };
}

/** Where reads on new connections take so long: whether any read on an open one took half of that. */
const howSlow = (own: readonly Exchange[], ms: number): 'slow' | 'slow-to-connect' =>
  own.some(({ request, tookMs }) => request.method === 'GET' && !request.fresh && 2 * tookMs < ms) ? 'slow-to-connect' : 'slow';

/** Looks at all that went through the balancer in the run, and repeats a read that failed or came late. */
export function* withPattern(ctx: CheckContext, result: Result): Judging<Result> {
  // Reads on open connections are sent by checks that wait for all others themselves.
  if (result.code === 'too-slow') yield* afterAll();
  const observations = [...(yield* afterAll()).all()].filter(({ question }) => question.kind === 'http');
  const all = httpExchanges(observations).filter(({ request }) => request.chat === undefined);
  const [own, direct] = partition(all.filter(hasResponse), ({ request }) => request.to.kind === 'balancer');
  if (result.code === 'too-slow') return withData(result, { delay: howSlow(own, result.data.ms ?? 0) });
  const balanced = observations.filter(({ question }) => question.factors.entry === 'balancer');
  const { samples = [] } = seriesOf(balanced, ctx.cluster).find(({ site }) => site.every(({ kind }) => kind === 'balancer')) ?? {};
  if (result.status !== 'pass' || samples.some(({ failed }) => failed)) {
    yield* repeatFailed(ctx, { kind: 'balancer' }, samples, all);
    return result;
  }
  const nodes = controlsOf(ctx).map(({ id }) => toNode(id));
  const slowNodes = slowNodesIn(direct);
  const unexplained = own.filter(({ http }) => !slowNodes.has(http.servedBy?.node ?? ''));
  const read = nodes.length === 0 || balanced.some(({ admission }) => admission?.limited) ? undefined : lateReadIn(unexplained, direct);
  const delay = read && (yield* repeatLate(ctx, read, nodes, delayIn));
  if (read === undefined || delay === undefined) return result;
  const { pattern, ms, late, detail } = delay;
  // A few pauses may meet one node by chance. Earlier ones in front of other nodes show that.
  const earlier = new Set(lateAlone(own, direct, PAUSE_MS).flatMap(({ http }) => http.servedBy?.node ?? []));
  const node = pattern === 'pauses' && earlier.size > 1 ? undefined : delay.node;
  const reason = `${read.request.method} ${read.request.path} through the balancer${node ? ` to ${node}` : ''}, beside the nodes directly: ${detail}`;
  const evidence = late.map(({ key }) => key);
  return fail('delayed', reason, evidence, {
    delay: pattern === 'slow' && !node && read.request.fresh ? howSlow(own, ms) : pattern,
    ms,
    ...omitUndefined({ servedNode: node }),
  });
}
