import type { TestCase } from '../../model/test-case.js';
import type { CheckContext } from '../core/check.js';
import { identityOf } from '../core/nodes.js';

/** Each test case waits about as long again as its chat takes, so their number is limited. */
const MAX_TEST_CASES = 2;

/**
 * Returns test cases for routes whose chats write exactly 1 usage row: a user calls a provider directly, without streaming. A user's own
 * provider is preferred, because other clients are least likely to use it.
 */
export function countedCases(ctx: CheckContext, check: string): readonly TestCase[] {
  const { cluster, contract } = ctx;
  const pairs = cluster.routes.flatMap(({ id, model: text, identities, expect }) => {
    const model = contract.parseModel(text);
    if ((model?.kind !== 'provider' && model?.kind !== 'user-provider') || expect.streaming === true || expect.status !== 200) return [];
    return identities.flatMap((name) => {
      const identity = identityOf(cluster, name);
      if (identity?.kind !== 'user' || identity.username === undefined) return [];
      const isServed = contract.chatTarget(model, identity) !== undefined && contract.serves(model, identity);
      const isOwn = model.kind === 'user-provider';
      return isServed && (isOwn || identity.role === 'admin')
        ? [{ cell: { check, identity: name, route: id, entry: 'balancer' as const }, isOwn }]
        : [];
    });
  });
  return pairs
    .toSorted((a, b) => Number(b.isOwn) - Number(a.isOwn))
    .slice(0, MAX_TEST_CASES)
    .map(({ cell }) => cell);
}
