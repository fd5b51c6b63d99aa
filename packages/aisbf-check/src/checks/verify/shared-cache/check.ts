import { type Check, type CheckContext, defineCheck } from '../../../engine/check.js';
import { isResponseCacheInMysql } from '../../../engine/choices.js';
import { missingSettingReason } from '../../../engine/declare.js';
import { isEffectAllowed, probedNodes } from '../../../engine/nodes.js';
import { spendsNotAllowed } from '../../../engine/results.js';
import type { TestCase } from '../../../model/test-case.js';
import { ifSpending } from '../../cost-estimates.js';
import { judgeOwnText, specsByPart } from '../specs/own-text.js';
import { worstCase, worstCaseParts } from './cost.js';
import { judgeReadAndFindFaultyNode } from './faulty-node.js';
import { judgeCacheInMysql } from './in-mysql.js';
import type { SharedCacheKind } from './kind.js';
import { judgeLifetime } from './lifetimes.js';
import { sharedCacheCost } from './usual-cost.js';
import { judgeCacheWrite } from './write.js';

const CHECK = 'shared-cache';
const IN_MYSQL = 'the response cache is in MySQL, and aisbf-check does not read it there';

/** Reading another node's entry takes a second node, and a cache in Redis. */
const canTestRead = ({ cluster }: CheckContext): boolean => probedNodes(cluster).length > 1 && !isResponseCacheInMysql(cluster);

const isSpecCase = ({ node }: TestCase): boolean => node === undefined;

/**
 * Lists the test cases, which are named by their `part`:
 * - `write`, for each node: a chat through the node leaves an entry in the declared Redis.
 * - `read`, for each node: the node serves an entry that another node wrote.
 * - `spec NAME`, without a node, for a spec (a test that the user wrote) or a route with a prompt: a cached response to its
 *   prompt must pass that test too.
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
  usualCost: ifSpending(sharedCacheCost),
  // Returns why the check does not apply, or undefined if it does.
  notApplicable({ cluster }) {
    const { redis } = cluster;
    // The cache in MySQL is never read. But if a Redis is declared too, the check can show that no node caches there by mistake.
    if (isResponseCacheInMysql(cluster)) return redis === undefined ? IN_MYSQL : undefined;
    if (redis === undefined) return missingSettingReason('redis');
    return redis.responseCache === false ? 'redis.responseCache is false: there is no shared response cache' : undefined;
  },
  // The title makes no claim about specs, so the check can pass even if their test cases are skipped.
  isBeyondTitle: isSpecCase,
  // Without `read` test cases, only half of the title is tested, and reports show the check as skipped with this reason.
  untested(ctx) {
    if (isResponseCacheInMysql(ctx.cluster)) return IN_MYSQL;
    return canTestRead(ctx) ? undefined : 'reading a shared entry requires a second node';
  },
  needs: () => [['spends']], // This permission allows chats that cost money.
  cells: listTestCases,
  // These two give the most requests that a test case can send, for the run's budget.
  worstCase,
  worstCaseParts,
  *judge({ node = '', part }, ctx) {
    if (!isEffectAllowed(ctx, 'spends')) return spendsNotAllowed('testing the cache requires a chat');
    const spec = specsByPart(ctx).get(part ?? '');
    if (spec !== undefined) return yield* judgeOwnText(ctx, spec);
    if (isResponseCacheInMysql(ctx.cluster)) return yield* judgeCacheInMysql(ctx, node);
    if (part === 'read') return yield* judgeReadAndFindFaultyNode(ctx, node);
    const write = yield* judgeCacheWrite(ctx, node);
    // A pass becomes a failure if other nodes keep their entries much longer. A missing entry is excused if it may have expired.
    return yield* judgeLifetime(ctx, node, write.result);
  },
});
