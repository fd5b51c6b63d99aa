import { balancerRootRequests } from '../../../engine/balancer/balancer-roots.js';
import { type Check, defineCheck } from '../../../engine/check.js';
import { AUTHENTICATION_OFF, isAuthenticationOff } from '../../../engine/choices.js';
import { missingSettingReason } from '../../../engine/declare.js';
import { probedNodes } from '../../../engine/nodes.js';
import { judgePart } from './judge-part.js';
import type { PrivateResponsesKind } from './kind.js';
import { protectedPaths } from './protected-paths.js';
import { protectedPathRound, sendingOrderOf } from './rounds.js';
import { privateResponsesCost } from './usual-cost.js';

const CHECK = 'private-responses';

/**
 * Tests that the balancer does not give one client's response to another client. It requests each protected path as the client that may read
 * the path, and as clients that the nodes reject.
 */
export const privateResponses: Check<PrivateResponsesKind> = defineCheck({
  id: CHECK,
  title: 'the balancer returns each response only to the client that sent the request',
  layer: 'balancer',
  severity: 'critical',
  version: 1,
  stage: () => 'audit',
  usualCost: privateResponsesCost,
  notApplicable({ cluster }) {
    if (isAuthenticationOff(cluster)) return AUTHENTICATION_OFF;
    if (cluster.entry === undefined) return missingSettingReason('entry');
    return probedNodes(cluster).length === 0 ? 'every node is drained' : undefined;
  },
  needs: () => [[]],
  cells: () => [
    { check: CHECK, entry: 'balancer', part: 'kept' },
    { check: CHECK, entry: 'balancer', part: 'concurrent' },
  ],
  worstCase(test, ctx) {
    const part = test.part === 'kept' ? 'kept' : 'concurrent';
    const paths = protectedPaths(ctx);
    const rounds = paths.map((path) => protectedPathRound(ctx, part, path));
    const balancerRequests = rounds.flatMap((round) => sendingOrderOf(part, round)).length;
    // Each client that must be rejected may also be tried on every node directly.
    const rejectedClients = paths.flatMap(({ others }) => others);
    const directRequests = rejectedClients.length * probedNodes(ctx.cluster).length;
    return { requests: balancerRootRequests(ctx).length + balancerRequests + directRequests, completions: 0 };
  },
  judge: ({ part }, ctx) => judgePart(ctx, part === 'kept' ? 'kept' : 'concurrent'),
});
