import type { RateLimit } from '../../cluster-file/cluster.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import type { Judging } from '../core/judging.js';
import { fail, notApplicable, pass, unknown } from '../core/results.js';
import { hasSeveralWorkers } from '../separate-processes/workers.js';
import { type Counted, sendCounted } from './counted.js';
import type { SpreadLimitKind } from './kind.js';
import { confirming, exhausting, spread } from './requests.js';

/** A retry is told in whole seconds, rounded up, one more at most. */
const ROUNDING_S = 2;

const OTHERWISE = {
  node: 'the limit is declared to be counted over the cluster, and each node counts for itself: n nodes let n times as many requests through',
  cluster: 'the limit is declared to be counted by each node for itself, and all nodes count together',
} as const;

const rejectedOf = (requests: readonly Counted[]): readonly Counted[] => requests.filter(({ isRejected }) => isRejected);

const nodesOf = (requests: readonly Counted[]): readonly string[] => [...new Set(requests.map(({ node }) => node))];

const byNode = (requests: readonly Counted[]): SpreadLimitKind['data']['byNode'] =>
  Object.fromEntries(
    nodesOf(requests).map((node) => {
      const own = requests.filter((one) => one.node === node);
      return [node, { refused: rejectedOf(own).length, of: own.length }];
    }),
  );

/**
 * Whether somebody used the identity before us within the window: a rejection says when its oldest request is forgotten, and ours are not older than
 * our first one.
 */
function wasUsedBefore({ windowSeconds }: RateLimit, requests: readonly Counted[]): boolean {
  const began = Math.min(...requests.map(({ atMs }) => atMs));
  return rejectedOf(requests).some(({ retryAfter, doneMs }) => retryAfter < windowSeconds - (doneMs - began) / 1000 - ROUNDING_S);
}

/** Milliseconds from the first request to the last. */
function spanOf(requests: readonly Counted[]): number {
  const times = requests.map(({ atMs }) => atMs);
  return Math.max(...times) - Math.min(...times);
}

/** Whether the limit is counted as it is declared: first one request too many over all nodes, then what tells who counted. */
export function* judgeLimit(ctx: CheckContext, limit: RateLimit): Judging<TestResult<SpreadLimitKind>> {
  const { requests, windowSeconds, counted: declared } = limit;
  const first = yield* sendCounted(ctx, limit, spread(ctx, limit));
  const early = rejectedOf(first);
  const second = yield* sendCounted(ctx, limit, (early.length > 0 ? confirming : exhausting)(ctx, limit));
  const late = rejectedOf(second);
  const all = [...first, ...second];
  const evidence = [...early, ...all].slice(0, 20).map(({ key }) => key);
  const data = { declared, requests, windowSeconds, refused: early.length + late.length, of: all.length, byNode: byNode(all) };
  if (spanOf(all) >= windowSeconds * 1000)
    return unknown('inconclusive', `${all.length} requests took longer than the window of ${windowSeconds} s`, evidence, {
      ...data,
      because: 'too-slow',
    });
  if (wasUsedBefore(limit, all))
    return unknown('inconclusive', `the identity of rateLimit was used within the last ${windowSeconds} s already`, evidence, {
      ...data,
      because: 'used-before',
    });
  const isTighter = early.length === 0 ? late.length > 1 : early.length > 1 || late.length < second.length;
  if (isTighter) {
    const nodes = nodesOf([...early, ...late]);
    const [only, another] = nodes;
    const reason = `${nodes.join(', ')} rejected a client below the declared ${requests} requests`;
    const served = only === undefined || another !== undefined ? {} : { servedNode: only };
    return fail('limit-tighter', reason, evidence, { ...data, counted: null, nodes, ...served });
  }
  if (early.length === 0 && late.length === 0) {
    const [exhausted = ''] = nodesOf(second);
    if (declared === 'node' && (yield* hasSeveralWorkers(ctx, exhausted))) {
      const reason = `each worker of ${exhausted} counts for itself, and ${requests + 1} requests exhausted none of them`;
      return notApplicable('inconclusive', reason, evidence, { ...data, because: 'limit-of-each-worker' });
    }
    const reason = `none of ${first.length} requests over all nodes was rejected, nor request ${requests + 1} of one node: no such limit is in force`;
    return fail('limit-not-in-force', reason, evidence, { ...data, counted: null });
  }
  const counted = early.length === 1 ? 'cluster' : 'node';
  if (counted !== declared) return fail('limit-counted-otherwise', OTHERWISE[counted], evidence, { ...data, counted });
  const where = counted === 'cluster' ? 'over all nodes' : 'of one node, and none before it over all nodes';
  return pass(`request ${requests + 1} was rejected ${where}, as declared`, evidence, { ...data, counted });
}
