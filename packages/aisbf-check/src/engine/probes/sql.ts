import type { Effect } from '../../model/effect.js';
import { digest } from '../../model/key.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { Factors, SqlRequest, SqlValue } from '../../model/probe-request.js';

export interface SqlOptions {
  readonly title: string;
  readonly sql: string;
  readonly params?: readonly SqlValue[];
  /**
   * The statement as it was first released. The key that identifies the probe is derived from it. Pass it when you change a statement, so
   * that results in stored records are still found. Defaults to `sql` and `params`.
   */
  readonly asks?: Pick<SqlRequest, 'sql' | 'params'>;
  readonly account?: SqlRequest['account'];
  readonly effect?: Effect;
  /** Tells repetitions of a statement apart, which would otherwise be sent only once. */
  readonly nth?: number | string;
  readonly factors?: Factors;
  readonly fresh?: true;
}

export function sqlRequest({
  title,
  sql,
  params = [],
  asks = { sql, params },
  account = 'read',
  effect = 'read',
  nth,
  factors = {},
  fresh,
}: SqlOptions): SqlRequest {
  return {
    kind: 'sql',
    key: `SQL ${title} (${account}) #${digest([account, asks.sql, asks.params, nth ?? 0])}`,
    effect,
    factors,
    account,
    sql,
    params,
    ...omitUndefined({ fresh }),
  };
}

/** Captures the table name after FROM, JOIN, INTO or UPDATE. It skips MySQL's own `information_schema`. */
const TABLE_REFERENCE = /\b(?:FROM|JOIN|INTO|UPDATE)\s+(?!information_schema\b)([a-z_]\w*)/gi;

export const tablesIn = (sql: string): readonly string[] => [...new Set([...sql.matchAll(TABLE_REFERENCE)].map(([, table = '']) => table))];
