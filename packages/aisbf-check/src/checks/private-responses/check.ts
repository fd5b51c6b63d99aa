import { type Check, defineCheck } from '../core/check.js';
import { AUTHENTICATION_OFF, isAuthenticationOff } from '../core/choices.js';
import { noneDeclared } from '../core/declare.js';
import { probedNodes } from '../core/nodes.js';
import { balancerRoots } from '../scenarios/balancer-roots.js';
import { judgePart } from './judge-part.js';
import type { PrivateResponsesKind } from './kind.js';
import { protectedPaths } from './protected-paths.js';
import { protectedPathRound, sendingOrderOf } from './rounds.js';

const CHECK = 'private-responses';
const entry = 'balancer' as const;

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
    if (cluster.entry === undefined) return noneDeclared('entry');
    return probedNodes(cluster).length === 0 ? 'every node is drained' : undefined;
  },
  needs: () => [[]],
  cells: () => [
    { check: CHECK, entry, part: 'kept' },
    { check: CHECK, entry, part: 'concurrent' },
  ],
  worstCase({ part }, ctx) {
    const kind = part === 'kept' ? 'kept' : 'concurrent';
    const subjects = protectedPaths(ctx);
    const sent = subjects.reduce((sum, subject) => sum + sendingOrderOf(kind, protectedPathRound(ctx, kind, subject)).length, 0);
    const controls = subjects.reduce((sum, { others }) => sum + others.length, 0) * probedNodes(ctx.cluster).length;
    return { requests: balancerRoots(ctx).length + sent + controls, completions: 0 };
  },
  judge: ({ part }, ctx) => judgePart(ctx, part === 'kept' ? 'kept' : 'concurrent'),
});
