// These patterns match the errors of a node's Python clients for MySQL and Redis. The node returns some of them as the `detail` of a 500.

/** mysql-connector-python: `1142 (42000): SELECT command denied ...`. */
const MYSQL = /^(\d{4}) \([0-9A-Z]{5}\): /;
/** redis-py: `Error 111 connecting to HOST:PORT. Connection refused.`, or an error of the Redis server, which begins with a code such as OOM. */
const REDIS = /^Error -?\d+ connecting to \S+:\d+\. |^(OOM|MISCONF|NOAUTH|NOPERM|READONLY|LOADING|CLUSTERDOWN) /;

/** Matches an error of either store, MySQL or Redis. */
export const STORE_ERROR = new RegExp(`${MYSQL.source}|${REDIS.source}`);

/** Returns the number of a MySQL error, such as 1142, or undefined for any other message. */
export function mysqlErrorNumberIn(message: string): number | undefined {
  const [, number] = MYSQL.exec(message) ?? [];
  return number === undefined ? undefined : Number(number);
}
