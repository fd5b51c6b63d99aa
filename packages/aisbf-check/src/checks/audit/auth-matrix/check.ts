import { type Check, defineCheck } from '../../../engine/check.js';
import { AUTHENTICATION_OFF, isAuthenticationOff } from '../../../engine/choices.js';
import { costOfReads } from '../../../engine/cost-parts.js';
import { probedNodes } from '../../../engine/nodes.js';
import { needMissing } from '../../../engine/results.js';
import { accessMatrix, accessOf, accessPartName } from './access.js';
import { judgeAccess } from './judge-access.js';
import type { AuthMatrixKind } from './kind.js';

const CHECK = 'auth-matrix';

export const authMatrix: Check<AuthMatrixKind> = defineCheck({
  id: CHECK,
  title: 'every node accepts or rejects each caller exactly as the contract says',
  layer: 'auth',
  severity: 'critical',
  version: 1,
  stage: () => 'audit',
  usualCost: () => [costOfReads(1)],
  notApplicable({ cluster }) {
    if (isAuthenticationOff(cluster)) return AUTHENTICATION_OFF;
    return probedNodes(cluster).length === 0 ? 'every node is drained' : undefined;
  },
  needs: () => [[]],
  cells: (ctx) => {
    const pairs = accessMatrix(ctx).map(({ client, endpoint }) => ({
      ...(client.identity === undefined ? {} : { identity: client.identity.id }),
      part: accessPartName(client, endpoint),
    }));
    return probedNodes(ctx.cluster).flatMap(({ id }) => pairs.map((pair) => ({ check: CHECK, node: id, ...pair })));
  },
  worstCase: () => ({ requests: 2, completions: 0 }),
  *judge({ node = '', identity, part }, ctx) {
    const access = accessOf(ctx, identity, part);
    if (access === undefined) return needMissing('a contract that says', `the contract has no access rule for ${part}`);
    return yield* judgeAccess(ctx, node, access);
  },
});
