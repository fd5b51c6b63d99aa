// These patterns match the errors of a node's Python clients for MySQL and Redis. The node returns some of them as the `detail` of a 500.

/** mysql-connector-python: `1142 (42000): SELECT command denied ...`. */
const MYSQL = /^(\d{4}) \([0-9A-Z]{5}\): /;
/** redis-py: `Error 111 connecting to HOST:PORT. Connection refused.`, or the server's own first word. */
const REDIS = /^Error -?\d+ connecting to \S+:\d+\. |^(OOM|MISCONF|NOAUTH|NOPERM|READONLY|LOADING|CLUSTERDOWN) /;

export const STORE_ERROR = new RegExp(`${MYSQL.source}|${REDIS.source}`);

export function mysqlErrorNumberIn(message: string): number | undefined {
  const [, number] = MYSQL.exec(message) ?? [];
  return number === undefined ? undefined : Number(number);
}
