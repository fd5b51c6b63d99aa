import { releasedTables } from './tables.js';

// These queries behave the same on MySQL and SQLite, except for the case sensitivity of tokens.

export interface TokenOwner {
  readonly userId: number;
  readonly tokenId: number;
  readonly username: string;
  readonly role: string;
  readonly scope: string;
}

interface UserAccount {
  readonly userId: number;
  readonly role: string;
  readonly passwordHash: string;
  /** `expired`: the e-mail address is still unverified after a day. */
  readonly verification: 'done' | 'pending' | 'expired';
}

/** One provider, rotation or autoselect that a user has configured. */
export interface UserRow {
  readonly id: string;
  /** Parsed JSON. */
  readonly config: unknown;
}

export type UserConfigKind = 'provider' | 'rotation' | 'autoselect';

export interface UsageRow {
  readonly userId: number | null;
  readonly tokenId: number | null;
  readonly providerId: string;
  readonly model: string;
  readonly tokens: number;
  readonly promptTokens: number | null;
  readonly completionTokens: number | null;
  readonly success: boolean;
  readonly latencyMs: number;
  readonly errorType: string | null;
  readonly rotationId: string | null;
  readonly autoselectId: string | null;
  /** `execution` marks the row of a provider call. `selector` marks the row of a route, which chooses among providers. */
  readonly kind: 'execution' | 'selector';
}

export type SqlValue = string | number | null;
export type SqlRow = Readonly<Record<string, unknown>>;

/** Runs single statements. The implementation decides how long a connection lives. */
export interface Sql {
  readonly backend: 'mysql' | 'sqlite';
  query(sql: string, values?: readonly SqlValue[]): Promise<readonly SqlRow[]>;
  close(): Promise<void>;
}

export interface NodeDatabase {
  readonly backend: Sql['backend'];
  /** Returns undefined if the token is unknown or revoked, or its user is inactive. @throws if the database is unavailable */
  tokenOwner(token: string): Promise<TokenOwner | undefined>;
  hasTier(userId: number): Promise<boolean>;
  userAccount(username: string): Promise<UserAccount | undefined>;
  /** Returns the ids of the unverified users who signed up 14 days ago or earlier, and never logged in. */
  staleSignUps(): Promise<readonly number[]>;
  deleteUser(userId: number): Promise<void>;
  userExists(username: string): Promise<boolean>;
  userConfigs(kind: UserConfigKind, userId: number): Promise<readonly UserRow[]>;
  /** Inserts or replaces one of the user's providers, rotations or autoselects. */
  saveUserConfig(kind: UserConfigKind, userId: number, id: string, config: unknown): Promise<void>;
  deleteUserConfig(kind: UserConfigKind, userId: number, id: string): Promise<void>;
  userProvider(userId: number, providerId: string): Promise<UserRow | undefined>;
  manuallyDisabled(userId: number | null, providerId: string): Promise<boolean>;
  /** Unix seconds until which a usage limit disables the provider. */
  usageDisabledUntil(userId: number | null, providerId: string): Promise<number | undefined>;
  recordUsage(row: UsageRow): Promise<void>;
  recordVisit(visit: { readonly method: string; readonly path: string; readonly query: Record<string, string> }): Promise<void>;
  close(): Promise<void>;
}

/** A table comes before those that it references. */
const TABLES_OF_USER = releasedTables
  .filter(({ references }) => references?.['user_id'] === 'users')
  .map(({ name }) => name)
  .toReversed();

const num = (value: unknown): number => Number(value);
const text = (value: unknown): string => String(value ?? '');

function toUserRow(row: SqlRow): UserRow {
  const config: unknown = JSON.parse(text(row['config']));
  return { id: text(row['id']), config };
}

/** Nothing is cached, so revoking a token takes effect immediately. */
export function nodeDatabase(sql: Sql): NodeDatabase {
  const firstRow = async (statement: string, values: readonly SqlValue[]): Promise<SqlRow | undefined> =>
    (await sql.query(statement, values))[0];
  // A null user id stands for a global provider.
  const ownerCondition = (userId: number | null): string => (userId === null ? 'user_id IS NULL' : 'user_id = ?');
  const providerAndOwner = (userId: number | null, providerId: string): readonly SqlValue[] =>
    userId === null ? [providerId] : [providerId, userId];
  const daysAgo = (days: number): string => (sql.backend === 'mysql' ? `NOW() - INTERVAL ${days} DAY` : `datetime('now', '-${days} days')`);
  return {
    backend: sql.backend,
    async tokenOwner(token) {
      const row = await firstRow(
        `SELECT t.id AS token_id, t.user_id, t.scope, u.username, u.role FROM user_api_tokens t JOIN users u ON u.id = t.user_id
         WHERE t.token = ? AND t.is_active = 1 AND u.is_active = 1`,
        [token],
      );
      if (row === undefined) return undefined;
      return {
        userId: num(row['user_id']),
        tokenId: num(row['token_id']),
        username: text(row['username']),
        role: text(row['role']),
        scope: text(row['scope']) || 'api',
      };
    },
    async hasTier(userId) {
      return (await firstRow('SELECT t.id FROM users u JOIN account_tiers t ON t.id = u.tier_id WHERE u.id = ?', [userId])) !== undefined;
    },
    async userAccount(username) {
      const row = await firstRow(
        `SELECT id, role, password_hash, email_verified, created_at < ${daysAgo(1)} AS is_old FROM users WHERE username = ? AND is_active = 1`,
        [username],
      );
      if (row === undefined) return undefined;
      const ifUnverified = num(row['is_old']) === 1 ? 'expired' : 'pending';
      const verification = num(row['email_verified'] ?? 1) === 0 ? ifUnverified : 'done';
      return { userId: num(row['id']), role: text(row['role']), passwordHash: text(row['password_hash']), verification };
    },
    async staleSignUps() {
      const rows = await sql.query(
        `SELECT id FROM users
         WHERE role = 'user' AND created_by IS NULL AND last_login IS NULL AND email_verified = 0 AND created_at <= ${daysAgo(14)}`,
      );
      return rows.map((row) => num(row['id']));
    },
    async deleteUser(userId) {
      for (const table of TABLES_OF_USER) await sql.query(`DELETE FROM ${table} WHERE user_id = ?`, [userId]);
      await sql.query('DELETE FROM users WHERE id = ?', [userId]);
    },
    async userExists(username) {
      return (await firstRow('SELECT id FROM users WHERE username = ?', [username])) !== undefined;
    },
    async userConfigs(kind, userId) {
      const rows = await sql.query(`SELECT ${kind}_id AS id, config FROM user_${kind}s WHERE user_id = ? ORDER BY ${kind}_id`, [userId]);
      return rows.map(toUserRow);
    },
    async saveUserConfig(kind, userId, id, config) {
      const onDuplicateKey =
        sql.backend === 'mysql' ? 'ON DUPLICATE KEY UPDATE config = VALUES(config), updated_at = CURRENT_TIMESTAMP' : '';
      const insert = sql.backend === 'mysql' ? 'INSERT INTO' : 'INSERT OR REPLACE INTO';
      await sql.query(
        `${insert} user_${kind}s (user_id, ${kind}_id, config, updated_at) VALUES (?, ?, ?, CURRENT_TIMESTAMP) ${onDuplicateKey}`,
        [userId, id, JSON.stringify(config)],
      );
    },
    async deleteUserConfig(kind, userId, id) {
      await sql.query(`DELETE FROM user_${kind}s WHERE user_id = ? AND ${kind}_id = ?`, [userId, id]);
    },
    async userProvider(userId, providerId) {
      const row = await firstRow('SELECT provider_id AS id, config FROM user_providers WHERE user_id = ? AND provider_id = ?', [
        userId,
        providerId,
      ]);
      return row === undefined ? undefined : toUserRow(row);
    },
    async manuallyDisabled(userId, providerId) {
      const statement = `SELECT id FROM provider_manual_disabled WHERE provider_id = ? AND ${ownerCondition(userId)}`;
      return (await firstRow(statement, providerAndOwner(userId, providerId))) !== undefined;
    },
    async usageDisabledUntil(userId, providerId) {
      const statement = `SELECT disabled_until FROM provider_disabled_state WHERE provider_id = ? AND ${ownerCondition(userId)}`;
      const until = (await firstRow(statement, providerAndOwner(userId, providerId)))?.['disabled_until'];
      return until === undefined || until === null ? undefined : num(until);
    },
    async recordVisit({ method, path, query }) {
      await sql.query("INSERT INTO dashboard_events (event_type, path, method, metadata) VALUES ('dashboard_visit', ?, ?, ?)", [
        path,
        method,
        JSON.stringify({ query }),
      ]);
    },
    async recordUsage(row) {
      await sql.query(
        `INSERT INTO token_usage (user_id, provider_id, model_name, tokens_used, prompt_tokens, completion_tokens, success, latency_ms,
         error_type, token_id, rotation_id, autoselect_id, analytics_kind) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
        [
          row.userId,
          row.providerId,
          row.model,
          row.tokens,
          row.promptTokens,
          row.completionTokens,
          row.success ? 1 : 0,
          row.latencyMs,
          row.errorType,
          row.tokenId,
          row.rotationId,
          row.autoselectId,
          row.kind,
        ],
      );
      if (row.userId === null || row.tokenId === null) return;
      await sql.query('INSERT INTO user_token_usage (user_id, token_id, provider_id, model_name, tokens_used) VALUES (?, ?, ?, ?, ?)', [
        row.userId,
        row.tokenId,
        row.providerId,
        row.model,
        row.tokens,
      ]);
      await sql.query('UPDATE user_api_tokens SET last_used = CURRENT_TIMESTAMP WHERE id = ?', [row.tokenId]);
    },
    close: () => sql.close(),
  };
}
