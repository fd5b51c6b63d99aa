import { digest } from '../model/key.js';
import type { Row, SqlResponse } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';

/**
 * A migration for a probe that has changed since an earlier version of this tool. Checks look up a recorded result by the probe's key,
 * `TITLE #HASH`. The key changes with the probe's title, SQL statement or path, so without a migration checks would not find the result in
 * an old record.
 */
export interface EarlierProbe {
  /** Returns the key of the equivalent current probe, or undefined if this migration does not apply. */
  readonly keyOf: (recorded: ProbeRequest) => string | undefined;
  /** Converts the recorded rows to those that the current statement would return. Without it, they are unchanged. */
  readonly rows?: (rows: SqlResponse['rows']) => readonly Row[];
}

/**
 * Returns the migration of the query for a user's providers, rotations or autoselects. The old query included test rows that earlier runs
 * had left behind, and the current one excludes them.
 */
function migrationExcludingTestRows(column: string, table: string): EarlierProbe {
  const earlierSql = `SELECT c.${column} AS id FROM ${table} c JOIN users u ON u.id = c.user_id WHERE u.username = ?`;
  const currentSql = `${earlierSql} AND c.${column} NOT LIKE 'aisbf-check-%'`;
  // The hash also covers a number that distinguishes repeats of a statement. For this query, the number is always 0.
  const repeatNumber = 0;
  return {
    keyOf: (recorded) => {
      if (recorded.kind !== 'sql' || recorded.sql !== earlierSql) return undefined;
      const currentHash = digest([recorded.account, currentSql, recorded.params, repeatNumber]);
      return recorded.key.replace(/#[0-9a-f]+/, `#${currentHash}`);
    },
    rows: (rows) => rows.filter(({ id }) => !String(id).startsWith('aisbf-check-')),
  };
}

/** Never remove an entry, because users have stored records that need it. */
export const EARLIER_PROBES: readonly EarlierProbe[] = [
  migrationExcludingTestRows('provider_id', 'user_providers'),
  migrationExcludingTestRows('rotation_id', 'user_rotations'),
  migrationExcludingTestRows('autoselect_id', 'user_autoselects'),
];
