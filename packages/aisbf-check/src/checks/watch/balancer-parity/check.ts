import { balancerRootRequests, directRootRequests } from '../../../engine/balancer/balancer-roots.js';
import { areValidatedByGateway } from '../../../engine/balancer/closed-root.js';
import { sendRootTraffic, withServingNodes } from '../../../engine/balancer/root-traffic.js';
import { type Check, defineCheck } from '../../../engine/check.js';
import { costOfReads } from '../../../engine/cost-parts.js';
import { missingSettingReason } from '../../../engine/declare.js';
import { probedNodes } from '../../../engine/nodes.js';
import { toNode } from '../../../engine/probes/http.js';
import { notApplicable, skippedForMissingSetting, withData } from '../../../engine/results.js';
import { balancerRootCost, connectionCost } from '../../cost-estimates.js';
import { DELIVERY_REQUESTS, deliveryRequests, judgeDelivery } from '../delivery.js';
import { requestsAfterPauses, sendRootsAfterPauses } from './after-pauses.js';
import { clientChats, judgeClientHeaders, MAX_CLIENT_REQUESTS } from './client-headers.js';
import { maxDelayRequests, withDelayPattern } from './delays.js';
import { freshClientRoots } from './fresh-clients.js';
import type { BalancerParityKind } from './kind.js';
import { judgeReach } from './reach.js';
import { judgeResponses } from './responses.js';
import { withTokenOfUpstream } from './upstream-tokens.js';

const CHECK = 'balancer-parity';
const entry = 'balancer' as const;
const ROOT_BLOCKED_REASON = 'the balancer does not forward GET /, and no identity is declared whose chats could be sent instead';
const EMPTY_CHAT_BLOCKED_REASON = 'the balancer does not forward GET /, and rejects an empty chat itself: only real chats reach the nodes';

/** Sends many `GET /` ("root") requests through the balancer and compares them with the same requests to each node. */
export const balancerParity: Check<BalancerParityKind> = defineCheck({
  id: CHECK,
  title: 'the balancer responds like its nodes, and uses each of them and no other upstream',
  layer: 'balancer',
  severity: 'error',
  version: 1,
  stage: () => 'watch',
  usualCost: ({ node }, ctx) =>
    node === undefined
      ? [balancerRootCost(ctx), costOfReads(deliveryRequests(ctx, { kind: 'balancer' }).length + clientChats(ctx).length)]
      : [connectionCost(node, ctx)],
  notApplicable({ cluster }) {
    if (cluster.entry === undefined) return missingSettingReason('entry');
    return probedNodes(cluster).length === 0 ? 'every node is drained' : undefined;
  },
  needs: () => [[]],
  cells: (ctx) => [
    ...probedNodes(ctx.cluster).map(({ id }) => ({ check: CHECK, node: id, entry, part: 'reach' })),
    { check: CHECK, entry, part: 'answers' },
  ],
  // All test cases use the same requests.
  sharesCost: () => 'all',
  worstCase(_test, ctx) {
    const directRequests = probedNodes(ctx.cluster).reduce(
      (sum, { id }) => sum + directRootRequests(ctx, id).length + deliveryRequests(ctx, toNode(id)).length,
      0,
    );
    // These requests count twice: if the balancer blocks `GET /`, they are repeated as empty chats.
    const rootRequests = 2 * balancerRootRequests(ctx).length;
    const followUpRequests =
      freshClientRoots(ctx).length + requestsAfterPauses(ctx) + DELIVERY_REQUESTS + MAX_CLIENT_REQUESTS + maxDelayRequests(ctx);
    return { requests: directRequests + rootRequests + followUpRequests, completions: 0 };
  },
  *judge({ node }, ctx) {
    const traffic = yield* sendRootTraffic(ctx, undefined);
    // `closedRoot` is set if the balancer blocks `GET /`. Chats without messages are sent instead, which needs a declared user.
    if (traffic.closedRoot !== undefined && traffic.sent.length === 0)
      return skippedForMissingSetting('user', ROOT_BLOCKED_REASON, [traffic.closedRoot.request.key]);
    // If the balancer rejects those empty chats itself, they never reach a node.
    if (traffic.closedRoot !== undefined && areValidatedByGateway(traffic.sent, traffic.closedRoot))
      return notApplicable(
        'inconclusive',
        EMPTY_CHAT_BLOCKED_REASON,
        traffic.sent.map(({ request }) => request.key),
        { because: 'validates-chats' },
      );
    if (node !== undefined) return yield* judgeReach(ctx, traffic, node);

    const result = yield* withTokenOfUpstream(ctx, judgeResponses(ctx, traffic));
    const nodes = probedNodes(ctx.cluster).map(({ id }) => toNode(id));
    const corrupted = result.status === 'pass' ? yield* judgeDelivery(ctx, { kind: entry }, nodes) : undefined;
    if (corrupted !== undefined) return corrupted;
    const rejected = result.status === 'pass' ? yield* judgeClientHeaders(ctx) : undefined;
    if (traffic.closedRoot !== undefined) return rejected ?? withData(result, { isRootClosed: true });
    if (result.status !== 'pass') return yield* withDelayPattern(ctx, result);
    // Some balancers fail only on connections that have been idle.
    const afterPauses = yield* sendRootsAfterPauses(ctx);
    const nodeFingerprints = traffic.prints;
    const requestsWithNodes = withServingNodes(nodeFingerprints, afterPauses);
    const resultAfterPauses = judgeResponses(ctx, { ...traffic, balanced: requestsWithNodes });
    const overall = yield* withDelayPattern(ctx, resultAfterPauses.status === 'fail' ? resultAfterPauses : result);
    // A rejected client is only a warning, so it must not hide another failure.
    return overall.status === 'pass' ? (rejected ?? overall) : overall;
  },
});
