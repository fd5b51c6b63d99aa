import type { Effect } from '../../model/effect.js';
import { digest } from '../../model/key.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { Factors, SqlRequest, SqlValue } from '../../model/probe-request.js';

export interface SqlOptions {
  readonly title: string;
  readonly sql: string;
  readonly params?: readonly SqlValue[];
  /**
   * The statement as it was first released, from which the key is derived. Pass it when you change a statement, so that results in stored
   * records are still found. Defaults to `sql` and `params`.
   */
  readonly asks?: Pick<SqlRequest, 'sql' | 'params'>;
  readonly account?: SqlRequest['account'];
  readonly effect?: Effect;
  readonly nth?: number | string;
  readonly factors?: Factors;
  readonly fresh?: true;
}

/** Builds a probe that runs one statement on the declared database. */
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

const TABLE = /\b(?:FROM|JOIN|INTO|UPDATE)\s+(?!information_schema\b)([a-z_]\w*)/gi;

/** Returns the tables that one of this tool's statements reads or writes, in order of appearance. */
export const tablesIn = (sql: string): readonly string[] => [...new Set([...sql.matchAll(TABLE)].map(([, table = '']) => table))];
