import { digest } from '../model/key.js';
import type { Row, SqlResponse } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';

/**
 * Migrates a probe whose title, statement or path has changed since a released version. These are part of the probe's key, so without a
 * migration the current checks would not find its result in an old record.
 */
export interface EarlierProbe {
  /** Returns the key of the equivalent current probe, or undefined if this migration does not apply. */
  readonly keyOf: (recorded: ProbeRequest) => string | undefined;
  /** Converts the recorded rows to those that the current statement would return. Without it, they are unchanged. */
  readonly rows?: (rows: SqlResponse['rows']) => readonly Row[];
}

/** The query for a user's providers, rotations or autoselects used to include test rows that the convergence checks had left behind. */
function excludeTestRows(column: string, table: string): EarlierProbe {
  const sql = `SELECT c.${column} AS id FROM ${table} c JOIN users u ON u.id = c.user_id WHERE u.username = ?`;
  const currentSql = `${sql} AND c.${column} NOT LIKE 'aisbf-check-%'`;
  return {
    keyOf: (recorded) =>
      recorded.kind === 'sql' && recorded.sql === sql
        ? recorded.key.replace(/#[0-9a-f]+/, `#${digest([recorded.account, currentSql, recorded.params, 0])}`)
        : undefined,
    rows: (rows) => rows.filter(({ id }) => !String(id).startsWith('aisbf-check-')),
  };
}

/** Never remove an entry, because users have stored records that need it. */
export const EARLIER_PROBES: readonly EarlierProbe[] = [
  excludeTestRows('provider_id', 'user_providers'),
  excludeTestRows('rotation_id', 'user_rotations'),
  excludeTestRows('autoselect_id', 'user_autoselects'),
];
