import type { Lab } from '../../../packages/lab/src/model/lab.js';

/** The stored state of a cluster: the row count of each table in both environments, and the Redis keys. */
export interface Kept {
  readonly rows: ReadonlyMap<string, number>;
  readonly keys: ReadonlySet<string>;
}

/** Every completion on a released node adds usage and event rows to these tables. */
const GROWING_TABLES: readonly string[] = ['token_usage', 'user_token_usage', 'dashboard_events', 'context_dimensions'];
/** Nodes write these keys themselves: response cache entries, adaptive rate limits and the manual state of a provider. */
const EXPECTED_KEYS: readonly RegExp[] = [/:response:endpoint:/, /aisbf:adaptive_rate_limiter:/, /aisbf:provider_manual_disabled:/];

export async function keptBy(lab: Lab): Promise<Kept> {
  const rows = new Map<string, number>();
  for (const { schema } of Object.values(lab.spec.environments)) {
    const tables = await lab.mysql.root('SELECT table_name AS name FROM information_schema.tables WHERE table_schema = ?', [schema]);
    for (const { name } of tables) {
      const [row] = await lab.mysql.root(`SELECT COUNT(*) AS n FROM ${schema}.${String(name)}`);
      rows.set(`${schema}.${String(name)}`, Number(row?.['n']));
    }
  }
  const keys = await lab.redis.command('KEYS', '*');
  return { rows, keys: new Set(Array.isArray(keys) ? keys.map(String) : []) };
}

/** Lists unexpected changes in row counts and unexpected new keys. The list is empty after a harmless run. */
export function leftBehind(before: Kept, after: Kept): readonly string[] {
  const rows = [...after.rows]
    .map(([table, count]) => ({ table, more: count - (before.rows.get(table) ?? 0) }))
    .filter(({ table, more }) => more !== 0 && !(more > 0 && GROWING_TABLES.includes(table.split('.')[1] ?? '')))
    .map(({ table, more }) => `${table}: ${more > 0 ? '+' : ''}${more} rows`);
  const keys = [...after.keys].filter((key) => !before.keys.has(key) && !EXPECTED_KEYS.some((allowed) => allowed.test(key)));
  return [...rows, ...keys];
}
