import { type Check, defineCheck } from '../../../engine/check.js';
import { missingSettingReason } from '../../../engine/declare.js';
import { unknown } from '../../../engine/results.js';
import { noRequests } from '../../cost-estimates.js';
import { judgeKeyRetention, MAX_ENTRIES } from './key-retention.js';
import type { RedisHealthKind } from './kind.js';
import { judgeLatency } from './latency.js';
import { MAX_CONTROLS } from './watch.js';
import { judgeWrites } from './writes.js';

const CHECK = 'redis-health';
/**
 * The watch (see below) needs 8 requests: 1 to start, 1 to write test keys, 5 to read its results and 1 final command. Comparison requests to
 * the nodes (`MAX_CONTROLS`) and lookups of cache entries (`MAX_ENTRIES`) are counted separately.
 */
const MAX_WATCH_REQUESTS = 8;

const JUDGES = { writes: judgeWrites, keys: judgeKeyRetention, latency: judgeLatency } as const;

const isPart = (part: string | undefined): part is keyof typeof JUDGES => part !== undefined && part in JUDGES;

export const redisHealth: Check<RedisHealthKind> = defineCheck({
  id: CHECK,
  title: 'the shared Redis accepts writes, keeps its keys and responds in time',
  layer: 'cache',
  severity: 'error',
  version: 1,
  stage: () => 'watch',
  usualCost: noRequests,
  notApplicable: (ctx) => (ctx.cluster.redis === undefined ? missingSettingReason('redis') : undefined),
  needs: () => [['mutates']],
  cells: () => Object.keys(JUDGES).map((part) => ({ check: CHECK, part })),
  worstCase: () => ({ requests: MAX_WATCH_REQUESTS + MAX_CONTROLS + MAX_ENTRIES, completions: 0 }),
  sharesCost: () => 'watch',
  *judge({ part }, ctx) {
    if (!isPart(part)) return unknown('inconclusive', 'there is no such part', [], { because: 'not-declared' });
    return yield* JUDGES[part](ctx);
  },
});
