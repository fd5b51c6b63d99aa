import type { TestCase } from '../../model/test-case.js';
import { type Check, type CheckContext, defineCheck } from '../core/check.js';
import { isAuthenticationOff } from '../core/choices.js';
import { identityOf, probedNodes } from '../core/nodes.js';
import { needMissing } from '../core/results.js';
import { judgeIdentity } from './accepted.js';
import { judgeEnvironment, neighboursWithToken } from './environment.js';
import type { IdentitiesKind } from './kind.js';
import { judgeUnknown, withoutToken, withWrongToken } from './rejected.js';
import { judgeRow } from './row.js';
import { judgeOpenNode } from './without-authentication.js';

const CHECK = 'identities';
const ENVIRONMENT = 'environment';
const ROW = 'row';

const unknownCallerCases = (node: string): readonly TestCase[] => ['no-token', 'wrong-token'].map((part) => ({ check: CHECK, node, part }));

const allCases = (ctx: CheckContext): readonly TestCase[] => [
  ...probedNodes(ctx.cluster).flatMap((node) => [
    ...ctx.cluster.identities.map((identity) => ({ check: CHECK, node: node.id, identity: identity.id, part: 'accepted' })),
    ...unknownCallerCases(node.id),
    ...(neighboursWithToken(ctx).length === 0 ? [] : [{ check: CHECK, node: node.id, part: ENVIRONMENT }]),
  ]),
  ...(ctx.cluster.mysql === undefined ? [] : ctx.cluster.identities.map(({ id }) => ({ check: CHECK, identity: id, part: ROW }))),
];

/**
 * Tests that each node accepts every declared identity, rejects a missing or made-up token, and does not belong to a neighbouring
 * environment. If MySQL is declared, it also compares each identity with its database row.
 */
export const identities: Check<IdentitiesKind> = defineCheck({
  id: CHECK,
  title: 'every node accepts the declared identities and rejects unknown callers',
  layer: 'auth',
  severity: 'error',
  version: 1,
  notApplicable: (ctx) => (probedNodes(ctx.cluster).length === 0 ? 'every node is drained' : undefined),
  needs: () => [[]],
  cells: (ctx) => (isAuthenticationOff(ctx.cluster) ? probedNodes(ctx.cluster).flatMap(({ id }) => unknownCallerCases(id)) : allCases(ctx)),
  worstCase: ({ part }, ctx) => ({
    requests: part === ENVIRONMENT ? ctx.cluster.identities.length + neighboursWithToken(ctx).length : part === 'row' ? 2 : 1,
    completions: 0,
  }),
  *judge({ node = '', identity: id = '', part }, ctx) {
    if (part === ENVIRONMENT) return yield* judgeEnvironment(ctx, node);
    const identity = identityOf(ctx.cluster, id);
    if (part === ROW && identity !== undefined) return yield* judgeRow(ctx, identity);
    if (part !== 'accepted') {
      const judgeCaller = isAuthenticationOff(ctx.cluster) ? judgeOpenNode : judgeUnknown;
      return yield* judgeCaller(ctx, node, part === 'no-token' ? withoutToken : withWrongToken);
    }
    return identity === undefined ? needMissing('an identity', `${id} is not declared`) : yield* judgeIdentity(ctx, node, identity);
  },
});
