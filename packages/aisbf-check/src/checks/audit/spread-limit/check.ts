import { type Check, defineCheck } from '../../../engine/check.js';
import { missingSettingReason } from '../../../engine/declare.js';
import { isEffectAllowed, probedNodes } from '../../../engine/nodes.js';
import { notEvaluated, spendsNotAllowed } from '../../../engine/results.js';
import { CONNECTIONS } from '../separate-processes/workers.js';
import { judgeLimit } from './judge-limit.js';
import type { SpreadLimitKind } from './kind.js';
import { exhaustingRequests, spreadRequests } from './requests.js';

const CHECK = 'spread-limit';

export const spreadLimit: Check<SpreadLimitKind> = defineCheck({
  id: CHECK,
  title: "a client's rate limit is counted as the cluster file declares",
  layer: 'node',
  severity: 'error',
  version: 1,
  stage: () => 'audit',
  notApplicable({ cluster }) {
    if (cluster.rateLimit === undefined) return missingSettingReason('rateLimit');
    return probedNodes(cluster).length < 2 ? 'with one node both ways of counting are the same' : undefined;
  },
  // The test uses up the limit, so it needs the permission `spends`.
  needs: () => [['spends']],
  cells: () => [{ check: CHECK, part: 'counted' }],
  worstCase(_test, ctx) {
    const { rateLimit } = ctx.cluster;
    if (rateLimit === undefined) return { requests: 0, completions: 0 };
    // The first requests are spread over all nodes. Then either one node is taken over the limit, or each node gets one more request.
    const followUps = Math.max(exhaustingRequests(ctx, rateLimit).length, probedNodes(ctx.cluster).length);
    // `CONNECTIONS.most` further requests may be needed to count the workers of a node.
    return { requests: spreadRequests(ctx, rateLimit).length + followUps + CONNECTIONS.most, completions: 0 };
  },
  *judge(_test, ctx) {
    const { rateLimit } = ctx.cluster;
    if (rateLimit === undefined) return notEvaluated('not-declared', 'no rateLimit is declared');
    return isEffectAllowed(ctx, 'spends') ? yield* judgeLimit(ctx, rateLimit) : spendsNotAllowed('testing a rate limit uses it up');
  },
});
