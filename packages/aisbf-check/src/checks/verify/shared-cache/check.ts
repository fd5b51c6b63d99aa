import { type Check, type CheckContext, type Cost, defineCheck } from '../../../engine/check.js';
import { isResponseCacheInMysql } from '../../../engine/choices.js';
import { costOfChats } from '../../../engine/cost-parts.js';
import { missingSettingReason } from '../../../engine/declare.js';
import { routesOf } from '../../../engine/declared-routes.js';
import { globalIdentities, isEffectAllowed, probedNodes } from '../../../engine/nodes.js';
import { spendsNotAllowed } from '../../../engine/results.js';
import { judgeOwnText, specsByPart } from '../specs/own-text.js';
import { cacheWritingChats, MAX_WRITERS } from './cache-writing-chats.js';
import { judgeReadAndWriter } from './faulty-node.js';
import { judgeCacheInMysql } from './in-mysql.js';
import type { SharedCacheKind } from './kind.js';
import { judgeLifetime } from './lifetimes.js';
import { judgeCacheWrite } from './write.js';

const CHECK = 'shared-cache';

/** The `read` test needs a second node, and a cache in Redis. */
const partsOf = ({ cluster }: CheckContext): readonly ('write' | 'read')[] =>
  probedNodes(cluster).length > 1 && !isResponseCacheInMysql(cluster) ? ['write', 'read'] : ['write'];

/** The listings that are read from a node before a chat. */
const LISTINGS_BEFORE_CHAT = 4;

/** Each chat that should write a cache entry is followed by a lookup of that entry. */
const REQUESTS_PER_WRITER = 2;

/** The requests that search Redis for an entry which is not under its expected key. */
const SEARCH_REQUESTS = 2;

/** A node may reject the first path under which a spec's model is tried. */
const OWN_TEXT_COST: Cost = { requests: 2, completions: 2 };

/** Returns the maximum cost of the write test on one node, including the token probes of `nodesProbed` nodes. */
function writeCost(ctx: CheckContext, nodesProbed: number): Cost {
  const writers = cacheWritingChats(ctx);
  // Before a rotation is called, a direct control chat tests each of its providers: at most one for each declared route.
  const hasIndirectWriter = writers.some(({ model }) => model.kind !== 'provider' && model.kind !== 'user-provider');
  const controls = hasIndirectWriter ? routesOf(ctx).length : 0;
  const tokenProbes = globalIdentities(ctx.cluster).length * nodesProbed;
  const reads = tokenProbes + LISTINGS_BEFORE_CHAT + ctx.cluster.neighbours.length;
  return { requests: reads + MAX_WRITERS * REQUESTS_PER_WRITER + controls + SEARCH_REQUESTS, completions: writers.length + controls };
}

export const sharedCache: Check<SharedCacheKind> = defineCheck({
  id: CHECK,
  title: 'every node writes to and reads from the shared response cache',
  layer: 'cache',
  severity: 'error',
  version: 1,
  notApplicable({ cluster }) {
    const { redis } = cluster;
    if (isResponseCacheInMysql(cluster)) return redis === undefined ? 'the response cache is in MySQL, where it is not read' : undefined;
    if (redis === undefined) return missingSettingReason('redis');
    return redis.responseCache === false ? 'redis.responseCache is false: there is no shared response cache' : undefined;
  },
  isBeyondTitle: ({ node }) => node === undefined,
  untested: (ctx) => (partsOf(ctx).includes('read') ? undefined : 'reading a shared entry takes a second node'),
  needs: () => [['spends']],
  cells: (ctx) => [
    ...probedNodes(ctx.cluster).flatMap(({ id }) => partsOf(ctx).map((part) => ({ check: CHECK, node: id, part }))),
    ...[...specsByPart(ctx).keys()].map((part) => ({ check: CHECK, part })),
  ],
  worstCase(testCase, ctx) {
    if (!isEffectAllowed(ctx, 'spends')) return { requests: 0, completions: 0 };
    if (testCase.node === undefined) return OWN_TEXT_COST;
    const nodes = probedNodes(ctx.cluster).length;
    const write = writeCost(ctx, nodes);
    // A read test is one chat, but it needs the write tests of all nodes first.
    return testCase.part === 'read' ? { requests: 1 + write.requests * nodes, completions: 1 + write.completions * nodes } : write;
  },
  worstCaseParts({ node, part }, ctx) {
    if (!isEffectAllowed(ctx, 'spends')) return [];
    if (node === undefined) return [OWN_TEXT_COST];
    const nodes = probedNodes(ctx.cluster).length;
    const { requests, completions } = writeCost(ctx, 1);
    const writes = { requests: requests * nodes, completions: completions * nodes, sharedAs: 'cache writes of all nodes' };
    // The second chat is needed if only one node misses the cache. That node then tries the entry of a third node.
    return part === 'read' ? [writes, costOfChats(1), costOfChats(1, 'control of a cache miss')] : [writes];
  },
  *judge({ node = '', part }, ctx) {
    if (!isEffectAllowed(ctx, 'spends')) return spendsNotAllowed('testing the cache takes a completion');
    const spec = specsByPart(ctx).get(part ?? '');
    if (spec !== undefined) return yield* judgeOwnText(ctx, spec);
    if (isResponseCacheInMysql(ctx.cluster)) return yield* judgeCacheInMysql(ctx, node);
    if (part === 'read') return yield* judgeReadAndWriter(ctx, node);
    const writeResult = (yield* judgeCacheWrite(ctx, node)).verdict;
    return yield* judgeLifetime(ctx, node, writeResult);
  },
});
