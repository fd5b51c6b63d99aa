import type { CheckContext } from '../../../engine/check.js';
import { callerOf, cheapestOf, routesOf } from '../../../engine/declared-routes.js';
import { providerRoutingKind } from '../../../engine/probes/chat.js';
import type { TestCase } from '../../../model/test-case.js';

/** Each test case adds a wait of about one chat's duration to the run, so their number is limited. */
const MAX_TEST_CASES = 2;

/**
 * Returns test cases for routes whose chats write exactly 1 usage row: a user calls a provider directly, without streaming. A user's own
 * provider is preferred, because other clients are least likely to use it.
 */
export function casesWithOneUsageRow(ctx: CheckContext, check: string): readonly TestCase[] {
  const { cluster, contract } = ctx;
  const candidates = routesOf(ctx).flatMap((route) => {
    const { id, model: modelName, identities, expect } = route;
    const model = contract.parseModel(modelName);
    if (model === undefined || providerRoutingKind(model) !== 'direct') return [];
    if (expect.streaming === true || expect.status !== 200) return [];
    return identities.flatMap((identityId) => {
      const identity = callerOf(cluster, route, identityId);
      if (identity?.kind !== 'user' || identity.username === undefined) return [];
      const isServed = contract.chatTarget(model, identity) !== undefined && contract.serves(model, identity);
      const isOwnProvider = model.kind === 'user-provider';
      const mayCallProvider = isOwnProvider || identity.role === 'admin';
      if (!isServed || !mayCallProvider) return [];
      return [{ test: { check, identity: identityId, route: id, entry: 'balancer' as const }, isOwnProvider, route }];
    });
  });
  return cheapestOf(candidates)
    .toSorted((a, b) => Number(b.isOwnProvider) - Number(a.isOwnProvider))
    .slice(0, MAX_TEST_CASES)
    .map(({ test }) => test);
}
