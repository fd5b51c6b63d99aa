import type { RateLimit } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import type { Judging } from '../../../engine/judging.js';
import { fail, notApplicable, pass, unknown } from '../../../engine/results.js';
import type { TestResult } from '../../../model/test-result.js';
import { hasSeveralWorkers } from '../separate-processes/workers.js';
import { type CountedRequest, sendCounted } from './counted.js';
import type { SpreadLimitKind } from './kind.js';
import { confirmingRequests, exhaustingRequests, spreadRequests } from './requests.js';

/** `Retry-After` may be off by this many seconds: the node rounds the value up, and may add 1 more second. */
const RETRY_AFTER_TOLERANCE_S = 2;
const MAX_EVIDENCE = 20;

/** The reasons for a mismatch, by how the limit is really counted. */
const MISMATCH_REASONS = {
  node: 'the limit is declared for the whole cluster, but each node counts separately: n nodes accept n times as many requests',
  cluster: 'the limit is declared per node, but all nodes share one count',
} as const;

const rejectedOf = (requests: readonly CountedRequest[]): readonly CountedRequest[] => requests.filter(({ isRejected }) => isRejected);

const nodesOf = (requests: readonly CountedRequest[]): readonly string[] => [...new Set(requests.map(({ node }) => node))];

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
    return retryAfter < expectedRetryAfter - RETRY_AFTER_TOLERANCE_S;
  });
}

function elapsedMs(requests: readonly CountedRequest[]): number {
  const times = requests.map(({ atMs }) => atMs);
  return Math.max(...times) - Math.min(...times);
}

/**
 * Judges whether a rate limit is counted as declared: per node, or for the whole cluster.
 * For a limit of 10, it spreads 11 requests over all nodes. If one is rejected, the nodes seem to share a count, and one more request to each
 * node confirms that. If none is rejected, it continues on a single node until that node has received 11 requests.
 */
export function* judgeLimit(ctx: CheckContext, limit: RateLimit): Judging<TestResult<SpreadLimitKind>> {
  const { requests, windowSeconds } = limit;
  const declared = limit.counted;
  const spreadPhase = yield* sendCounted(ctx, limit, spreadRequests(ctx, limit));
  const rejectedInSpread = rejectedOf(spreadPhase);
  const followUpRequests = rejectedInSpread.length > 0 ? confirmingRequests(ctx, limit) : exhaustingRequests(ctx, limit);
  const followUp = yield* sendCounted(ctx, limit, followUpRequests);
  const rejectedInFollowUp = rejectedOf(followUp);
  const allRequests = [...spreadPhase, ...followUp];
  const evidence = [...rejectedInSpread, ...allRequests].slice(0, MAX_EVIDENCE).map(({ key }) => key);
  const data = {
    declared,
    requests,
    windowSeconds,
    refused: rejectedInSpread.length + rejectedInFollowUp.length,
    of: allRequests.length,
    byNode: byNode(allRequests),
  };
  if (elapsedMs(allRequests) >= windowSeconds * 1000)
    return unknown('inconclusive', `${allRequests.length} requests took longer than the window of ${windowSeconds} s`, evidence, {
      ...data,
      because: 'too-slow',
    });
  if (wasUsedBefore(limit, allRequests))
    return unknown('inconclusive', `the identity in rateLimit was already used within the last ${windowSeconds} s`, evidence, {
      ...data,
      because: 'used-before',
    });
  // A limit that each node counts rejects only the last request of the follow-up.
  const isTighterThanNodeLimit = rejectedInFollowUp.length > 1;
  // A shared limit rejects exactly 1 request of the spread phase, and then every request of the follow-up.
  const isTighterThanSharedLimit = rejectedInSpread.length > 1 || rejectedInFollowUp.length < followUp.length;
  const isTighter = rejectedInSpread.length === 0 ? isTighterThanNodeLimit : isTighterThanSharedLimit;
  if (isTighter) {
    const nodes = nodesOf([...rejectedInSpread, ...rejectedInFollowUp]);
    const onlyNode = nodes.length === 1 ? nodes[0] : undefined;
    const reason = `${nodes.join(', ')} rejected a client below the declared ${requests} requests`;
    const served = onlyNode === undefined ? {} : { servedNode: onlyNode };
    return fail('limit-tighter', reason, evidence, { ...data, counted: null, nodes, ...served });
  }
  if (rejectedInSpread.length === 0 && rejectedInFollowUp.length === 0) {
    const [followUpNode = ''] = nodesOf(followUp);
    if (declared === 'node' && (yield* hasSeveralWorkers(ctx, followUpNode))) {
      const reason = `each worker of ${followUpNode} counts separately, and ${requests + 1} requests exhausted none of them`;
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
