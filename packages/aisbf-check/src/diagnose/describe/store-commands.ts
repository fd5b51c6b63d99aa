import type { Cluster } from '../../cluster-file/cluster.js';
import type { RedisRequest, SqlRequest, SqlValue } from '../../model/probe-request.js';
import { shellQuote, shellRedisUrl } from '../../model/shell-quote.js';
import { sqlPieces, withoutSqlComments } from '../../model/sql-text.js';

function sqlLiteral(value: SqlValue): string {
  if (value === null) return 'NULL';
  if (typeof value === 'number') return String(value);
  if (typeof value === 'string') return `'${value.replaceAll('\\', '\\\\').replaceAll("'", "''")}'`;
  return 'tokenOf' in value ? `<token of ${value.tokenOf}>` : `<temporary token ${value.ephemeral}>`;
}

export function sqlTextOf({ sql, params }: SqlRequest): string {
  const values = params.values();
  const nextLiteral = (): string => {
    const next = values.next();
    return next.done === true ? '?' : sqlLiteral(next.value);
  };
  return sqlPieces(withoutSqlComments(sql))
    .map(({ kind, text }) => (kind === 'code' ? text.replace(/\s+/g, ' ').replaceAll('?', nextLiteral) : text))
    .join('')
    .replaceAll('\n', '\\n')
    .replaceAll('\r', '\\r');
}

export function redisCommandOf({ op }: RedisRequest, cluster: Cluster): string | undefined {
  if (cluster.redis === undefined) return undefined;
  const cli = `redis-cli -u "${shellRedisUrl(cluster.redis)}"`;
  if (op.name === 'idle') return `${cli} OBJECT IDLETIME ${shellQuote(op.key)}`;
  if (op.name === 'ttl') return `${cli} TTL ${shellQuote(op.key)}`;
  if (op.name === 'scan') return `${cli} --scan --pattern ${shellQuote(op.pattern)}`;
  return `${cli} --scan | cut -d: -f1,2 | sort | uniq -c`;
}
