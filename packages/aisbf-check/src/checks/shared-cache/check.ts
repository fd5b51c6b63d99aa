import { type Check, type CheckContext, defineCheck } from '../core/check.js';
import { isResponseCacheInMysql } from '../core/choices.js';
import { noneDeclared } from '../core/declare.js';
import { allowed, globalIdentities, probedNodes } from '../core/nodes.js';
import { spendsNotAllowed } from '../core/results.js';
import { judgeBothEnds } from './faulty-end.js';
import { judgeCacheInMysql } from './in-mysql.js';
import type { SharedCacheKind } from './kind.js';
import { judgeLifetime } from './lifetimes.js';
import { writtenBy } from './write.js';
import { MAX_WRITERS, writersOf } from './writers.js';

const CHECK = 'shared-cache';

/** A read needs another node, and an entry of that node which was seen in Redis. */
const partsOf = ({ cluster }: CheckContext): readonly ('write' | 'read')[] =>
  probedNodes(cluster).length > 1 && !isResponseCacheInMysql(cluster) ? ['write', 'read'] : ['write'];

export const sharedCache: Check<SharedCacheKind> = defineCheck({
  id: CHECK,
  title: 'every node writes to and reads from the shared response cache',
  layer: 'cache',
  severity: 'error',
  version: 1,
  notApplicable({ cluster }) {
    const { redis } = cluster;
    if (isResponseCacheInMysql(cluster)) return redis === undefined ? 'the response cache is in MySQL, where it is not read' : undefined;
    if (redis === undefined) return noneDeclared('redis');
    return redis.responseCache === false ? 'redis.responseCache is false: there is no shared response cache' : undefined;
  },
  needs: () => [['spends']],
  cells: (ctx) => probedNodes(ctx.cluster).flatMap(({ id }) => partsOf(ctx).map((part) => ({ check: CHECK, node: id, part }))),
  worstCase(testCase, ctx) {
    if (!allowed(ctx, 'spends')) return { requests: 0, completions: 0 };
    const nodes = probedNodes(ctx.cluster).length;
    const writers = writersOf(ctx);
    /* A rotation as writer first takes controls, at most one for each of the declared direct routes and members; see the docs page. */
    const controls = writers.some(({ model }) => model.kind !== 'provider' && model.kind !== 'user-provider')
      ? ctx.cluster.routes.length
      : 0;
    const reads = globalIdentities(ctx.cluster).length * nodes + 4 + ctx.cluster.neighbours.length;
    const one = { requests: reads + MAX_WRITERS * 2 + controls + 2, completions: writers.length + controls };
    return testCase.part === 'read' ? { requests: 1 + one.requests * nodes, completions: 1 + one.completions * nodes } : one;
  },
  *judge({ node = '', part }, ctx) {
    if (!allowed(ctx, 'spends')) return spendsNotAllowed('testing the cache takes a completion');
    if (isResponseCacheInMysql(ctx.cluster)) return yield* judgeCacheInMysql(ctx, node);
    return part === 'read' ? yield* judgeBothEnds(ctx, node) : yield* judgeLifetime(ctx, node, (yield* writtenBy(ctx, node)).verdict);
  },
});
