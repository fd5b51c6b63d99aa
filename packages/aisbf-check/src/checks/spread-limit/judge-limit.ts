import type { RateLimit } from '../../cluster-file/cluster.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import type { Judging } from '../core/judging.js';
import { fail, notApplicable, pass, unknown } from '../core/results.js';
import { hasSeveralWorkers } from '../separate-processes/workers.js';
import { type CountedRequest, sendCounted } from './counted.js';
import type { SpreadLimitKind } from './kind.js';
import { confirmingRequests, exhaustingRequests, spreadRequests } from './requests.js';

/** The tolerance for `Retry-After`, which is rounded up to whole seconds and may be 1 second higher still. */
const ROUNDING_S = 2;
/** A result refers to at most this many requests. */
const MAX_EVIDENCE = 20;

/** The reasons for a mismatch, by how the limit is really counted. */
const MISMATCH_REASONS = {
  node: 'the limit is declared for the whole cluster, but each node counts separately: n nodes accept n times as many requests',
  cluster: 'the limit is declared per node, but all nodes share one count',
} as const;

const rejectedOf = (requests: readonly CountedRequest[]): readonly CountedRequest[] => requests.filter(({ isRejected }) => isRejected);

const nodesOf = (requests: readonly CountedRequest[]): readonly string[] => [...new Set(requests.map(({ node }) => node))];

/** Counts the rejected requests (`refused`) and all requests (`of`) of each node. */
const byNode = (requests: readonly CountedRequest[]): SpreadLimitKind['data']['byNode'] =>
  Object.fromEntries(
    nodesOf(requests).map((node) => {
      const nodeRequests = requests.filter((one) => one.node === node);
      return [node, { refused: rejectedOf(nodeRequests).length, of: nodeRequests.length }];
    }),
  );

/**
 * Whether another client used the identity within the current window. `Retry-After` shows when the oldest counted request expires, so a
 * value that is too low reveals a request from before this test.
 */
function wasUsedBefore({ windowSeconds }: RateLimit, requests: readonly CountedRequest[]): boolean {
  const began = Math.min(...requests.map(({ atMs }) => atMs));
  return rejectedOf(requests).some(({ retryAfter, doneMs }) => {
    const expectedRetryAfter = windowSeconds - (doneMs - began) / 1000;
    return retryAfter < expectedRetryAfter - ROUNDING_S;
  });
}

/** Milliseconds from the first request to the last. */
function spanOf(requests: readonly CountedRequest[]): number {
  const times = requests.map(({ atMs }) => atMs);
  return Math.max(...times) - Math.min(...times);
}

/**
 * Judges whether a rate limit is counted as declared. It first spreads one request too many over all nodes. A rejection suggests a shared
 * count, which one more request to each node confirms. Without a rejection, it exhausts the limit on a single node.
 */
export function* judgeLimit(ctx: CheckContext, limit: RateLimit): Judging<TestResult<SpreadLimitKind>> {
  const { requests, windowSeconds, counted: declared } = limit;
  const spreadPhase = yield* sendCounted(ctx, limit, spreadRequests(ctx, limit));
  const rejectedInSpread = rejectedOf(spreadPhase);
  const followUpRequests = rejectedInSpread.length > 0 ? confirmingRequests(ctx, limit) : exhaustingRequests(ctx, limit);
  const followUp = yield* sendCounted(ctx, limit, followUpRequests);
  const rejectedInFollowUp = rejectedOf(followUp);
  const all = [...spreadPhase, ...followUp];
  const evidence = [...rejectedInSpread, ...all].slice(0, MAX_EVIDENCE).map(({ key }) => key);
  const data = {
    declared,
    requests,
    windowSeconds,
    refused: rejectedInSpread.length + rejectedInFollowUp.length,
    of: all.length,
    byNode: byNode(all),
  };
  if (spanOf(all) >= windowSeconds * 1000)
    return unknown('inconclusive', `${all.length} requests took longer than the window of ${windowSeconds} s`, evidence, {
      ...data,
      because: 'too-slow',
    });
  if (wasUsedBefore(limit, all))
    return unknown('inconclusive', `the identity in rateLimit was already used within the last ${windowSeconds} s`, evidence, {
      ...data,
      because: 'used-before',
    });
  // The declared limit rejects only the one request too many and, if the count is shared, every request after it. Other rejections are early.
  const isTighter =
    rejectedInSpread.length === 0
      ? rejectedInFollowUp.length > 1
      : rejectedInSpread.length > 1 || rejectedInFollowUp.length < followUp.length;
  if (isTighter) {
    const nodes = nodesOf([...rejectedInSpread, ...rejectedInFollowUp]);
    const [only, another] = nodes;
    const reason = `${nodes.join(', ')} rejected a client below the declared ${requests} requests`;
    const served = only === undefined || another !== undefined ? {} : { servedNode: only };
    return fail('limit-tighter', reason, evidence, { ...data, counted: null, nodes, ...served });
  }
  if (rejectedInSpread.length === 0 && rejectedInFollowUp.length === 0) {
    const [exhausted = ''] = nodesOf(followUp);
    if (declared === 'node' && (yield* hasSeveralWorkers(ctx, exhausted))) {
      const reason = `each worker of ${exhausted} counts separately, and ${requests + 1} requests exhausted none of them`;
      return notApplicable('inconclusive', reason, evidence, { ...data, because: 'limit-of-each-worker' });
    }
    const reason = `none of ${spreadPhase.length} requests over all nodes was rejected, nor request ${requests + 1} of one node: no such limit is in force`;
    return fail('limit-not-in-force', reason, evidence, { ...data, counted: null });
  }
  const counted = rejectedInSpread.length === 1 ? 'cluster' : 'node';
  if (counted !== declared) return fail('limit-counted-otherwise', MISMATCH_REASONS[counted], evidence, { ...data, counted });
  const where = counted === 'cluster' ? 'across all nodes' : 'to a single node';
  return pass(`request ${requests + 1} ${where} was rejected, as declared`, evidence, { ...data, counted });
}
