import { type Check, defineCheck } from '../core/check.js';
import { AUTHENTICATION_OFF, isAuthenticationOff } from '../core/choices.js';
import { probedNodes } from '../core/nodes.js';
import { needMissing } from '../core/results.js';
import { accesses, accessOf, partOf } from './access.js';
import { judgeAccess } from './judge-access.js';
import type { AuthMatrixKind } from './kind.js';

const CHECK = 'auth-matrix';

export const authMatrix: Check<AuthMatrixKind> = defineCheck({
  id: CHECK,
  title: 'every node accepts or rejects each caller exactly as the contract says',
  layer: 'auth',
  severity: 'critical',
  version: 1,
  notApplicable({ cluster }) {
    if (isAuthenticationOff(cluster)) return AUTHENTICATION_OFF;
    return probedNodes(cluster).length === 0 ? 'every node is drained' : undefined;
  },
  needs: () => [[]],
  cells: (ctx) => {
    const pairs = accesses(ctx).map(({ client, endpoint }) => ({
      ...(client.identity === undefined ? {} : { identity: client.identity.id }),
      part: partOf(client, endpoint),
    }));
    return probedNodes(ctx.cluster).flatMap(({ id }) => pairs.map((pair) => ({ check: CHECK, node: id, ...pair })));
  },
  worstCase: () => ({ requests: 2, completions: 0 }),
  *judge({ node = '', identity, part }, ctx) {
    const access = accessOf(ctx, identity, part);
    return access === undefined
      ? needMissing('a contract that says', `the contract says nothing of ${part}`)
      : yield* judgeAccess(ctx, node, access);
  },
});
