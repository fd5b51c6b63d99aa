import { type Check, type CheckContext, defineCheck } from '../../../engine/check.js';
import { isAuthenticationOff } from '../../../engine/choices.js';
import { identityOf, probedNodes } from '../../../engine/nodes.js';
import { needMissing } from '../../../engine/results.js';
import type { TestCase } from '../../../model/test-case.js';
import { judgeIdentity } from './accepted.js';
import { judgeEnvironment, neighboursWithToken } from './environment.js';
import type { IdentitiesKind } from './kind.js';
import { judgeUnknownCaller, withoutToken, withWrongToken } from './rejected.js';
import { judgeIdentityRow } from './row.js';
import { identitiesCost } from './usual-cost.js';
import { judgeOpenNode } from './without-authentication.js';

const CHECK = 'identities';

/** A node accepts a declared identity. */
const ACCEPTED = 'accepted';
/** A node belongs to this environment, and not to a neighbouring one such as staging. */
const ENVIRONMENT = 'environment';
/** The database row of an identity matches the cluster file. */
const ROW = 'row';

const unknownCallerCases = (node: string): readonly TestCase[] => ['no-token', 'wrong-token'].map((part) => ({ check: CHECK, node, part }));

function casesWithAuthentication(ctx: CheckContext): readonly TestCase[] {
  const { cluster } = ctx;
  const canRecognizeNeighbours = neighboursWithToken(ctx).length > 0;
  const nodeCases = probedNodes(cluster).flatMap(({ id: node }) => {
    const identityCases = cluster.identities.map(({ id }) => ({ check: CHECK, node, identity: id, part: ACCEPTED }));
    const environmentCases = canRecognizeNeighbours ? [{ check: CHECK, node, part: ENVIRONMENT }] : [];
    return [...identityCases, ...unknownCallerCases(node), ...environmentCases];
  });
  const rowCases = cluster.mysql === undefined ? [] : cluster.identities.map(({ id }) => ({ check: CHECK, identity: id, part: ROW }));
  return [...nodeCases, ...rowCases];
}

function testCasesOf(ctx: CheckContext): readonly TestCase[] {
  if (isAuthenticationOff(ctx.cluster)) return probedNodes(ctx.cluster).flatMap(({ id }) => unknownCallerCases(id));
  return casesWithAuthentication(ctx);
}

function maxRequestsOf({ part }: TestCase, ctx: CheckContext): number {
  if (part === ENVIRONMENT) return ctx.cluster.identities.length + neighboursWithToken(ctx).length;
  // A row takes one query for the token's owner, and may take a second one to see whether that user is deactivated.
  return part === ROW ? 2 : 1;
}

export const identities: Check<IdentitiesKind> = defineCheck({
  id: CHECK,
  title: 'every node accepts the declared identities and rejects unknown callers',
  layer: 'auth',
  severity: 'error',
  version: 1,
  usualCost: identitiesCost,
  notApplicable: (ctx) => (probedNodes(ctx.cluster).length === 0 ? 'every node is drained' : undefined),
  isBeyondTitle: ({ part }) => part === ROW || part === ENVIRONMENT,
  needs: () => [[]],
  cells: testCasesOf,
  worstCase: (test, ctx) => ({ requests: maxRequestsOf(test, ctx), completions: 0 }),
  *judge({ node = '', identity: id = '', part }, ctx) {
    if (part === ENVIRONMENT) return yield* judgeEnvironment(ctx, node);
    const identity = identityOf(ctx.cluster, id);
    if (part === ROW && identity !== undefined) return yield* judgeIdentityRow(ctx, identity);
    if (part !== ACCEPTED) {
      const judgeCaller = isAuthenticationOff(ctx.cluster) ? judgeOpenNode : judgeUnknownCaller;
      return yield* judgeCaller(ctx, node, part === 'no-token' ? withoutToken : withWrongToken);
    }
    if (identity === undefined) return needMissing('an identity', `${id} is not declared`);
    return yield* judgeIdentity(ctx, node, identity);
  },
});
