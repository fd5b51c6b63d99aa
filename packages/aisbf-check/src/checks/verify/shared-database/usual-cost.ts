import type { Estimate } from '../../../engine/check.js';
import { chatsFor, costOfReads } from '../../../engine/cost-parts.js';
import { mayWrite } from '../../cost-estimates.js';
import { mayInsertCanary } from './canary-row.js';
import { mayRequestDashboard } from './dashboard-log.js';
import { balancerRequestCount } from './entry-dashboard.js';
import { neighbourOfPart } from './neighbour.js';
import { usageProbe } from './usage-probe.js';

export const sharedDatabaseCost: Estimate = ({ node, part }, ctx) => {
  if (part === 'dashboard') return [costOfReads(balancerRequestCount(ctx))];
  if (node === undefined) return neighbourOfPart(ctx, part) === undefined ? [] : [costOfReads(2)];
  const needsChat = !mayInsertCanary(ctx) && usageProbe(ctx, node) !== undefined;
  if (needsChat)
    return [chatsFor('a usage row shows that each node uses the shared database', 1), costOfReads(mayRequestDashboard(ctx) ? 1 : 0)];
  return mayWrite(ctx) || mayRequestDashboard(ctx) ? [costOfReads(1)] : [];
};
