import { type Check, defineCheck } from '../core/check.js';
import { probedNodes } from '../core/nodes.js';
import { noCompany } from './clients.js';
import { concurrentCost, judgeConcurrent } from './concurrent.js';
import type { IsolationKind } from './kind.js';
import { subjects } from './same-id.js';
import { judgeTenants, noTenants, tenantsCost } from './tenants.js';

const CHECK = 'isolation';

/**
 * Detects responses that go to the wrong client. The `tenants` test cases cover a user's route that has the same id as a global one and may
 * share its cache entries. The `concurrent` test cases cover responses that are swapped between simultaneous chats.
 */
export const isolation: Check<IsolationKind> = defineCheck({
  id: CHECK,
  title: 'every response goes to the client that sent the request',
  layer: 'cache',
  severity: 'critical',
  version: 1,
  notApplicable(ctx) {
    if (probedNodes(ctx.cluster).length === 0) return 'every node is drained';
    const [noTenantsReason, noClientsReason] = [noTenants(ctx), noCompany(ctx)];
    return noTenantsReason !== undefined && noClientsReason !== undefined ? `${noTenantsReason}; or it ${noClientsReason}` : undefined;
  },
  // Finding routes with equal ids only needs reads, but detecting swapped responses needs completions.
  needs: (ctx) => (noCompany(ctx) === undefined ? [['spends']] : [[]]),
  cells: (ctx) => [
    ...(noTenants(ctx) === undefined ? subjects(ctx).map(({ route }) => ({ check: CHECK, route: route.id, part: 'tenants' })) : []),
    ...(noCompany(ctx) === undefined ? probedNodes(ctx.cluster).map(({ id }) => ({ check: CHECK, node: id, part: 'concurrent' })) : []),
  ],
  worstCase: ({ node }, ctx) => (node === undefined ? tenantsCost(ctx) : concurrentCost(ctx)),
  judge: ({ node, route }, ctx) => (node === undefined ? judgeTenants(ctx, route) : judgeConcurrent(ctx, node)),
});
