import type { Identity } from '../../cluster-file/cluster.js';
import type { SqlRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';
import { type SqlOptions, sqlRequest } from './sql.js';

/** The description of every token row that this tool creates starts with this text. Later runs use the text to find leftover rows. */
const DESCRIPTION_PREFIX = 'aisbf-check probe';
/** A row of this age was left behind by a killed run. */
const LEFTOVER_MINUTES = 10;

const BELONGS_TO_USER = 'user_id IN (SELECT id FROM users WHERE username = ?)';
/** This limit is far above the number of rows that runs leave behind. */
const MAX_ROWS = 1000;

/** Adds a LIMIT. Without one, a MySQL server with `sql_safe_updates` refuses to change rows that are not selected by an indexed column. */
const withLimit = ({ sql, params = [], ...options }: SqlOptions): SqlRequest =>
  // The statement without the limit (`asks`) identifies the probe, so that stored records still match.
  sqlRequest({ ...options, params, sql: `${sql} LIMIT ${MAX_ROWS}`, asks: { sql, params } });
const TABLE = 'user_api_tokens';

/** The SQL statements that manage a canary row. */
export interface TokenRow {
  /** A placeholder name by which probes refer to the token. The token's value is generated at first use. */
  readonly ephemeral: string;
  readonly deleteLeftovers: SqlRequest;
  readonly insert: SqlRequest;
  readonly count: SqlRequest;
  setActive(active: 0 | 1): SqlRequest;
  readonly remove: SqlRequest;
}

/** The token is valid only for the MCP endpoints, so nobody can chat with it. `suffix` tells the rows of one run apart. */
export function canaryTokenStatements(ctx: CheckContext, { username = '' }: Identity, check: string, suffix = ''): TokenRow {
  const ephemeral = `${check} ${username}`;
  const description = `${DESCRIPTION_PREFIX} ${ctx.seed}${suffix}`;
  const writeOptions = { account: 'write', effect: 'mutates' } as const;
  const rowFilter = { params: [description, username] };
  return {
    ephemeral,
    deleteLeftovers: withLimit({
      ...writeOptions,
      title: 'leftovers of killed runs removed',
      sql: `DELETE FROM ${TABLE} WHERE description LIKE ? AND created_at < NOW() - INTERVAL ${LEFTOVER_MINUTES} MINUTE AND ${BELONGS_TO_USER}`,
      params: [`${DESCRIPTION_PREFIX} %`, username],
    }),
    insert: sqlRequest({
      ...writeOptions,
      title: 'token row put in',
      sql: `INSERT INTO ${TABLE} (user_id, token, description, scope) SELECT id, ?, ?, 'mcp' FROM users WHERE username = ?`,
      params: [{ ephemeral }, description, username],
    }),
    count: sqlRequest({
      title: 'token row there',
      account: 'write',
      sql: `SELECT COUNT(*) AS n FROM ${TABLE} WHERE description = ? AND ${BELONGS_TO_USER}`,
      ...rowFilter,
    }),
    setActive: (active) =>
      withLimit({
        ...writeOptions,
        title: `token row switched ${active === 1 ? 'on' : 'off'}`,
        sql: `UPDATE ${TABLE} SET is_active = ${active} WHERE description = ? AND ${BELONGS_TO_USER}`,
        ...rowFilter,
      }),
    remove: withLimit({
      ...writeOptions,
      title: 'token row taken out',
      sql: `DELETE FROM ${TABLE} WHERE description = ? AND ${BELONGS_TO_USER}`,
      ...rowFilter,
    }),
  };
}
