import type { Contract } from '../../contracts/contract.js';
import type { Secret } from '../../model/secret.js';

/** The columns whose values checks read, by table. Checks need only the names of all other columns, and the REFERENCES privilege reveals those. */
const COLUMNS_READ: Readonly<Record<string, readonly string[]>> = {
  users: ['id', 'username', 'role', 'is_active', 'tier_id', 'tier'],
  user_api_tokens: ['id', 'user_id', 'token', 'scope', 'is_active'],
  account_tiers: ['id', 'name'],
  user_providers: ['user_id', 'provider_id', 'config'],
  user_rotations: ['user_id', 'rotation_id', 'created_at'],
  user_autoselects: ['user_id', 'autoselect_id'],
  provider_manual_disabled: ['user_id', 'provider_id'],
  user_token_usage: ['token_id', 'provider_id'],
  providers: ['name', 'type', 'enabled'],
};

export function accountOf(url: Secret | undefined): { readonly database: string; readonly user: string } {
  const { pathname, username } = new URL(url?.reveal() ?? 'mysql://host');
  return { database: decodeURIComponent(pathname.slice(1)), user: decodeURIComponent(username) };
}

const quoted = (name: string): string => (/^\w+$/.test(name) ? name : `\`${name.replaceAll('`', '``')}\``);
/** The user must replace `'%'` with the client host of the account. */
const sqlAccount = (user: string): string => `'${user.replaceAll("'", "''")}'@'%'`;

export function readGrants({ requiredColumns }: Pick<Contract, 'requiredColumns'>, database: string, user: string): readonly string[] {
  const toClause = `TO ${sqlAccount(user)};`;
  const tables = Object.entries(COLUMNS_READ).flatMap(([table, columns]): readonly string[] => {
    // Only the columns that exist in this AISBF release can be granted.
    const existingColumns = requiredColumns[table];
    const grantedColumns = columns.filter((column) => existingColumns?.includes(column) === true);
    return grantedColumns.length === 0 ? [] : [`GRANT SELECT (${grantedColumns.join(', ')}) ON ${quoted(database)}.${table} ${toClause}`];
  });
  // The playbook's schema has neither sign-ups nor a log of the dashboard.
  const ofDashboard = requiredColumns['users']?.includes('email_verified')
    ? [
        `GRANT SELECT (id, metadata) ON ${quoted(database)}.dashboard_events ${toClause}`,
        `GRANT SELECT (email_verified, created_at, created_by, last_login) ON ${quoted(database)}.users ${toClause}`,
      ]
    : [];
  return [`GRANT REFERENCES ON ${quoted(database)}.* ${toClause}`, ...tables, ...ofDashboard];
}

/** The optional grant with which `doctor` finds the routes that applications call. */
export const trafficGrant = (database: string, user: string): string =>
  `GRANT SELECT (id, user_id, provider_id, model_name, rotation_id, autoselect_id, timestamp) ON ${quoted(database)}.token_usage TO ${sqlAccount(user)};`;

/** The statements look up the user's id in `users`. */
export const writeGrants = (database: string, user: string): readonly string[] => [
  `GRANT SELECT (id, username) ON ${quoted(database)}.users TO ${sqlAccount(user)};`,
  `GRANT SELECT (user_id, description, created_at), INSERT (user_id, token, description, scope), UPDATE (is_active), DELETE ON ${quoted(database)}.user_api_tokens TO ${sqlAccount(user)};`,
];

/** The command only adds permissions, and none of them allows reading a value. */
export const redisAcl = (user: string): string => `ACL SETUSER ${user} on ~* +scan +ttl +time +select +ping +info +object|idletime`;
