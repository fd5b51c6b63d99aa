import type { Identity } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import type { SqlRequest } from '../../../model/probe-request.js';

/** The owner and permissions of a token, according to the declared database. */
export interface TokenOwner {
  readonly username: string;
  readonly scope: string;
  /** Undefined where the release has no roles. */
  readonly role: string | undefined;
  /** False if the token is revoked or its user is disabled. */
  readonly isActive: boolean;
}

/** The query returns at most one row, because tokens are unique. */
export function tokenOwnerRequest({ contract }: CheckContext, { id }: Identity): SqlRequest {
  const users = contract.requiredColumns['users'] ?? [];
  const columns = [
    'u.username',
    't.scope',
    users.includes('role') ? 'u.role' : 'NULL AS role',
    users.includes('is_active') ? 't.is_active AND u.is_active AS active' : 't.is_active AS active',
  ];
  return sqlRequest({
    title: `whose token ${id} has`,
    sql: `SELECT ${columns.join(', ')} FROM user_api_tokens t JOIN users u ON u.id = t.user_id WHERE t.token = ?`,
    params: [{ tokenOf: id }],
    factors: { identity: id },
  });
}

export type OwnerLookup =
  | { readonly kind: 'owner'; readonly owner: TokenOwner }
  /** The database holds no such token. */
  | { readonly kind: 'unknown-token' }
  /** The database could not be read. */
  | { readonly kind: 'unread'; readonly why: string };

export function* lookUpOwner(ctx: CheckContext, identity: Identity): Judging<OwnerLookup> {
  const { outcome } = yield* observe(tokenOwnerRequest(ctx, identity));
  if (outcome.kind !== 'answered') {
    const why = outcome.kind === 'withheld' ? outcome.detail : outcome.message;
    return { kind: 'unread', why };
  }
  if (outcome.answer.kind !== 'sql') return { kind: 'unread', why: 'it gave no rows' };
  const [row] = outcome.answer.rows;
  if (row === undefined) return { kind: 'unknown-token' };
  const { username, scope, role, active } = row;
  return {
    kind: 'owner',
    owner: {
      username: String(username),
      scope: String(scope),
      role: typeof role === 'string' ? role : undefined,
      isActive: Number(active) === 1,
    },
  };
}

/** Nodes reject all tokens of a deactivated user, even one that this run has just inserted. */
export function* isDeactivated({ username = '' }: Pick<Identity, 'username'>): Judging<boolean> {
  const request = sqlRequest({
    title: `whether ${username} is active`,
    sql: 'SELECT is_active FROM users WHERE username = ?',
    params: [username],
  });
  const { outcome } = yield* observe({ ...request, isOptional: true });
  return outcome.kind === 'answered' && outcome.answer.kind === 'sql' && outcome.answer.rows[0]?.['is_active'] === 0;
}
