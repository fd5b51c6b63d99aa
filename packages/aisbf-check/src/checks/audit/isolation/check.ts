import { type Check, type CheckContext, defineCheck } from '../../../engine/check.js';
import { probedNodes } from '../../../engine/nodes.js';
import type { TestCase } from '../../../model/test-case.js';
import { ifSpending } from '../../cost-estimates.js';
import { whyNoConcurrentClients } from './clients.js';
import { concurrentCost, judgeConcurrent } from './concurrent.js';
import type { IsolationKind } from './kind.js';
import { globalRoutesOf } from './same-id.js';
import { judgeTenants, tenantsCost, whyNoTenantCases } from './tenants.js';
import { isolationCost } from './usual-cost.js';

function tenantCases(ctx: CheckContext): readonly TestCase[] {
  if (whyNoTenantCases(ctx) !== undefined) return [];
  return globalRoutesOf(ctx).map(({ route }) => ({ check: CHECK, route: route.id, part: 'tenants' }));
}

function concurrentCases(ctx: CheckContext): readonly TestCase[] {
  if (whyNoConcurrentClients(ctx) !== undefined) return [];
  return probedNodes(ctx.cluster).map(({ id }) => ({ check: CHECK, node: id, part: 'concurrent' }));
}

const CHECK = 'isolation';

/**
 * Detects responses that go to the wrong client. There are 2 kinds of test case:
 * - `tenants`: a user's own route has the same id as a global route, so the two may share cache entries.
 * - `concurrent`: a node may swap the responses of simultaneous chats.
 */
export const isolation: Check<IsolationKind> = defineCheck({
  id: CHECK,
  title: 'every response goes to the client that sent the request',
  layer: 'cache',
  severity: 'critical',
  version: 1,
  stage: () => 'audit',
  usualCost: ifSpending(isolationCost),
  notApplicable(ctx) {
    if (probedNodes(ctx.cluster).length === 0) return 'every node is drained';
    const [noTenantsReason, noClientsReason] = [whyNoTenantCases(ctx), whyNoConcurrentClients(ctx)];
    if (noTenantsReason === undefined || noClientsReason === undefined) return undefined;
    return {
      why: `${noTenantsReason.why}; or it ${noClientsReason.why}`,
      missingSetting: noTenantsReason.missingSetting ?? noClientsReason.missingSetting,
    };
  },
  // Detecting swapped responses needs the permission to spend tokens. Finding routes with equal ids only reads and needs none.
  untested: (ctx) => (whyNoConcurrentClients(ctx) ?? whyNoTenantCases(ctx))?.why,
  needs: (ctx) => (whyNoConcurrentClients(ctx) === undefined ? [['spends']] : [[]]),
  cells: (ctx) => [...tenantCases(ctx), ...concurrentCases(ctx)],
  worstCase: ({ node }, ctx) => (node === undefined ? tenantsCost(ctx) : concurrentCost(ctx)),
  judge: ({ node, route }, ctx) => (node === undefined ? judgeTenants(ctx, route) : judgeConcurrent(ctx, node)),
});
