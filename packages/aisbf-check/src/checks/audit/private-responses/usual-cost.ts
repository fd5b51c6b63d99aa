import type { Estimate } from '../../../engine/check.js';
import { costOfReads } from '../../../engine/cost-parts.js';
import { balancerRootCost } from '../../cost-estimates.js';
import { protectedPaths } from './protected-paths.js';
import { protectedPathRound, sendingOrderOf } from './rounds.js';

export const privateResponsesCost: Estimate = ({ part }, ctx) => {
  const kind = part === 'kept' ? 'kept' : 'concurrent';
  return [
    balancerRootCost(ctx),
    ...protectedPaths(ctx).map((path) => {
      const round = protectedPathRound(ctx, kind, path);
      return costOfReads(sendingOrderOf(kind, round).length);
    }),
  ];
};
