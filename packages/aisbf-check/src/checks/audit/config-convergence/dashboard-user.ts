import type { DashboardAccount, Identity } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import { writableUsers } from '../../../engine/nodes.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import type { SqlRequest } from '../../../model/probe-request.js';

/** The id prefix of the rotations that this tool creates. Leftovers are recognized by it. */
export const TEST_ROTATION_PREFIX = 'aisbf-check-';
/** A rotation counts as a leftover only after this time. A younger rotation may belong to a run that is still in progress. */
const LEFTOVER_MINUTES = 10;
/** One run removes at most this many leftovers. The next run removes more. */
export const MAX_LEFTOVERS = 8;

/** The one parameter is the username. */
export const OWNED_BY_USER_SQL = 'user_id IN (SELECT id FROM users WHERE username = ?)';

export interface DashboardUser {
  readonly account: DashboardAccount;
  readonly identity: Identity;
}

export function dashboardTestUser(ctx: CheckContext): DashboardUser | undefined {
  for (const identity of writableUsers(ctx)) {
    const account = ctx.cluster.dashboards?.find(({ username }) => username === identity.username);
    if (account !== undefined) return { account, identity };
  }
  return undefined;
}

export const leftoversRequest = ({ identity }: DashboardUser): SqlRequest =>
  sqlRequest({
    title: 'rotations left by killed runs',
    sql: `SELECT rotation_id AS id FROM user_rotations WHERE rotation_id LIKE ? AND created_at < NOW() - INTERVAL ${LEFTOVER_MINUTES} MINUTE AND ${OWNED_BY_USER_SQL} LIMIT ${MAX_LEFTOVERS}`,
    params: [`${TEST_ROTATION_PREFIX}%`, identity.username ?? ''],
  });
