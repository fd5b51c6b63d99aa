import { type Check, defineCheck } from '../core/check.js';
import { AUTHENTICATION_OFF, isAuthenticationOff } from '../core/choices.js';
import { missingSettingReason } from '../core/declare.js';
import { probedNodes } from '../core/nodes.js';
import { balancerRootRequests } from '../scenarios/balancer-roots.js';
import { judgePart } from './judge-part.js';
import type { PrivateResponsesKind } from './kind.js';
import { protectedPaths } from './protected-paths.js';
import { protectedPathRound, sendingOrderOf } from './rounds.js';

const CHECK = 'private-responses';

/**
 * Tests that the balancer does not give one client's response to another, either from a cache (part `kept`) or by mixing up concurrent
 * requests (`concurrent`). It requests protected paths as their owner and as clients that the nodes reject.
 */
export const privateResponses: Check<PrivateResponsesKind> = defineCheck({
  id: CHECK,
  title: 'the balancer returns each response only to the client that sent the request',
  layer: 'balancer',
  severity: 'critical',
  version: 1,
  notApplicable({ cluster }) {
    if (isAuthenticationOff(cluster)) return AUTHENTICATION_OFF;
    // `entry` is the balancer's section of the cluster file.
    if (cluster.entry === undefined) return missingSettingReason('entry');
    return probedNodes(cluster).length === 0 ? 'every node is drained' : undefined;
  },
  needs: () => [[]], // The check only reads, so it needs no permission.
  // These are the 2 test cases.
  cells: () => [
    { check: CHECK, entry: 'balancer', part: 'kept' },
    { check: CHECK, entry: 'balancer', part: 'concurrent' },
  ],
  worstCase(testCase, ctx) {
    const part = testCase.part === 'kept' ? 'kept' : 'concurrent';
    const paths = protectedPaths(ctx);
    const balancerRequests = paths.flatMap((path) => sendingOrderOf(part, protectedPathRound(ctx, part, path))).length;
    // Each client that must be rejected may also be tried on every node directly.
    const directRequests = paths.flatMap(({ others }) => others).length * probedNodes(ctx.cluster).length;
    return { requests: balancerRootRequests(ctx).length + balancerRequests + directRequests, completions: 0 };
  },
  judge: ({ part }, ctx) => judgePart(ctx, part === 'kept' ? 'kept' : 'concurrent'),
});
