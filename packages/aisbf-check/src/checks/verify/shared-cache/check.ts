import { type Check, type CheckContext, defineCheck } from '../../../engine/check.js';
import { isResponseCacheInMysql } from '../../../engine/choices.js';
import { missingSettingReason } from '../../../engine/declare.js';
import { isEffectAllowed, probedNodes } from '../../../engine/nodes.js';
import { spendsNotAllowed } from '../../../engine/results.js';
import type { TestCase } from '../../../model/test-case.js';
import { judgeOwnText, specsByPart } from '../specs/own-text.js';
import { worstCase, worstCaseParts } from './cost.js';
import { judgeReadAndFindFaultyNode } from './faulty-node.js';
import { judgeCacheInMysql } from './in-mysql.js';
import type { SharedCacheKind } from './kind.js';
import { judgeLifetime } from './lifetimes.js';
import { judgeCacheWrite } from './write.js';

const CHECK = 'shared-cache';

/** Reading another node's entry takes a second node, and a cache in Redis. */
const canTestRead = ({ cluster }: CheckContext): boolean => probedNodes(cluster).length > 1 && !isResponseCacheInMysql(cluster);

/**
 * Lists the test cases, which are named by their `part`:
 * - `write`, for each node: a chat through the node leaves an entry in the declared Redis.
 * - `read`, for each node: the node serves an entry that another node wrote.
 * - `spec NAME`, for suitable specs: if the cache holds a response to the spec's exact text, that response meets the spec too.
 */
function listTestCases(ctx: CheckContext): readonly TestCase[] {
  const nodeParts = canTestRead(ctx) ? ['write', 'read'] : ['write'];
  const casesOfNode = (node: string) => nodeParts.map((part) => ({ check: CHECK, node, part }));
  const nodeCases = probedNodes(ctx.cluster).flatMap(({ id }) => casesOfNode(id));
  const specCases = [...specsByPart(ctx).keys()].map((part) => ({ check: CHECK, part }));
  return [...nodeCases, ...specCases];
}

/** A node that cannot reach Redis caches responses in its own memory, and still looks healthy. So each node must prove where it caches. */
export const sharedCache: Check<SharedCacheKind> = defineCheck({
  id: CHECK,
  title: 'every node writes to and reads from the shared response cache',
  layer: 'cache',
  severity: 'error',
  version: 1,
  notApplicable({ cluster }) {
    const { redis } = cluster;
    // With the cache in MySQL, the check can still show that no node caches in Redis instead.
    if (isResponseCacheInMysql(cluster))
      return redis === undefined ? 'the response cache is in MySQL, and aisbf-check does not read it there' : undefined;
    if (redis === undefined) return missingSettingReason('redis');
    return redis.responseCache === false ? 'redis.responseCache is false: there is no shared response cache' : undefined;
  },
  // The test cases of specs have no node. The title holds without their results.
  isBeyondTitle: ({ node }) => node === undefined,
  untested: (ctx) => (canTestRead(ctx) ? undefined : 'reading a shared entry requires a second node'),
  needs: () => [['spends']],
  cells: listTestCases,
  worstCase,
  worstCaseParts,
  *judge({ node = '', part }, ctx) {
    if (!isEffectAllowed(ctx, 'spends')) return spendsNotAllowed('testing the cache requires a completion');
    const spec = specsByPart(ctx).get(part ?? '');
    if (spec !== undefined) return yield* judgeOwnText(ctx, spec);
    if (isResponseCacheInMysql(ctx.cluster)) return yield* judgeCacheInMysql(ctx, node);
    if (part === 'read') return yield* judgeReadAndFindFaultyNode(ctx, node);
    const write = yield* judgeCacheWrite(ctx, node);
    // The TTLs of the other nodes' entries may change the result of the write test.
    return yield* judgeLifetime(ctx, node, write.result);
  },
});
