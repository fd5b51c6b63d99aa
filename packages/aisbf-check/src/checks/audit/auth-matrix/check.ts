import { type Check, defineCheck } from '../../../engine/check.js';
import { AUTHENTICATION_OFF, isAuthenticationOff } from '../../../engine/choices.js';
import { probedNodes } from '../../../engine/nodes.js';
import { needMissing } from '../../../engine/results.js';
import { accessMatrix, accessOf, accessPartName } from './access.js';
import { judgeAccess } from './judge-access.js';
import type { AuthMatrixKind } from './kind.js';

const CHECK = 'auth-matrix';

/**
 * Calls each class of endpoints on each node as each declared identity, without a token and with a made-up token. Compares the responses
 * with the access rules of the AISBF release (its contract).
 */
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
  // The check only reads, so it needs no permissions.
  needs: () => [[]],
  // Lists the test cases: one for each node, caller and class of endpoints. `part` is a label such as `global` or `no-token-global`.
  cells: (ctx) => {
    const pairs = accessMatrix(ctx).map(({ client, endpoint }) => ({
      ...(client.identity === undefined ? {} : { identity: client.identity.id }),
      part: accessPartName(client, endpoint),
    }));
    return probedNodes(ctx.cluster).flatMap(({ id }) => pairs.map((pair) => ({ check: CHECK, node: id, ...pair })));
  },
  worstCase: () => ({ requests: 2, completions: 0 }),
  // Evaluates one test case. The generator yields the requests that the runner must send.
  *judge({ node = '', identity, part }, ctx) {
    const access = accessOf(ctx, identity, part);
    // `needMissing` skips the test case. Its first argument names the missing prerequisite.
    if (access === undefined) return needMissing('a contract that says', `the contract has no access rule for ${part}`);
    return yield* judgeAccess(ctx, node, access);
  },
});
