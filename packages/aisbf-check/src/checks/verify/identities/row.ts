import type { Identity } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import type { Judging } from '../../../engine/judging.js';
import { fail, notApplicable, pass } from '../../../engine/results.js';
import type { TestResult } from '../../../model/test-result.js';
import type { IdentitiesKind } from './kind.js';
import { isDeactivated, lookUpOwner, type TokenOwner, tokenOwnerRequest } from './token-owner.js';

interface Difference {
  readonly property: IdentitiesKind['data']['property'];
  readonly declared: string;
  readonly found: string;
}

/** A token's scope says whether it is valid for the API, for MCP or for `both`. A wider scope than declared is not a failure. */
const scopeCovers = (found: string, declared: string): boolean => found === declared || found === 'both';

/** The owner is compared before the permissions. */
function differenceOf({ username, role, scope }: Identity, owner: TokenOwner): Difference | undefined {
  if (username !== undefined && username !== owner.username) return { property: 'username', declared: username, found: owner.username };
  if (role !== undefined && owner.role !== undefined && role !== owner.role) return { property: 'role', declared: role, found: owner.role };
  if (scope !== undefined && !scopeCovers(owner.scope, scope)) return { property: 'scope', declared: scope, found: owner.scope };
  return undefined;
}

/**
 * Tests whether an identity's database row matches the cluster file. An unreadable database is not a failure here, because the database
 * checks report it. A missing token is not a failure either, because the test cases of the nodes report it.
 */
export function* judgeIdentityRow(ctx: CheckContext, identity: Identity): Judging<TestResult<IdentitiesKind>> {
  const { id, kind } = identity;
  const evidence = [tokenOwnerRequest(ctx, identity).key];
  const lookup = yield* lookUpOwner(ctx, identity);
  if (lookup.kind === 'unread')
    return notApplicable('inconclusive', `the owner of the token of ${id} could not be read from MySQL: ${lookup.why}`, evidence, {
      because: 'store',
    });
  // Global tokens are set in the nodes' configuration files, so they need no row.
  if (lookup.kind === 'unknown-token')
    return kind === 'global'
      ? pass(`the token of ${id} does not belong to a user`, evidence, { kind })
      : notApplicable('inconclusive', `MySQL has no token for ${id}`, evidence, { because: 'no-row' });
  const { owner } = lookup;
  const data = { kind, owner: owner.username, active: owner.isActive };
  // A node matches its global tokens before it queries the database, so this row has no effect.
  if (kind === 'global') return pass(`in MySQL, the token of ${id} belongs to ${owner.username}`, evidence, data);
  // `isActive` is also false for a revoked token, so `isDeactivated` finds out whether the user is the cause.
  if (!owner.isActive && (yield* isDeactivated(owner)))
    return fail('user-deactivated', `users.is_active is 0 for ${owner.username}`, evidence, data);
  const difference = differenceOf(identity, owner);
  if (difference === undefined) return pass(`MySQL and the cluster file agree on ${id}`, evidence, data);
  const reason = `the ${difference.property} of ${id} is ${difference.found} in MySQL, but ${difference.declared} in the cluster file`;
  return fail('row-differs', reason, evidence, { ...data, ...difference });
}
