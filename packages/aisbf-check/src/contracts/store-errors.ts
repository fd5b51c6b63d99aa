import { knownStoreError } from '../model/error-classes.js';

// These patterns match the errors of a node's Python clients for MySQL and Redis. The node returns some of them as the `detail` of a 500.

/** mysql-connector-python: `1142 (42000): SELECT command denied ...`. */
const MYSQL = /^(\d{4}) \(([0-9A-Z]{5})\): /;
/** redis-py: `Error 111 connecting to HOST:PORT. Connection refused.` */
const REDIS_CONNECTION = /^Error -?\d+ connecting to \S+:\d+\. /;

const isRedisReply = (message: string): boolean => knownStoreError(message) !== undefined;

export const isStoreError = (message: string): boolean => MYSQL.test(message) || REDIS_CONNECTION.test(message) || isRedisReply(message);

export function mysqlErrorNumberIn(message: string): number | undefined {
  const [, number] = MYSQL.exec(message) ?? [];
  return number === undefined ? undefined : Number(number);
}

/** Reads an error that a store itself wrote. MySQL reserves the numbers from 2000 to 2999 for errors of the client. */
export function storeReplyIn(message: string): { store: 'mysql' | 'redis'; errorNumber?: number; sqlState?: string } | undefined {
  if (isRedisReply(message)) return { store: 'redis' };
  const [, number, sqlState = ''] = MYSQL.exec(message) ?? [];
  return number === undefined || number.startsWith('2') ? undefined : { store: 'mysql', errorNumber: Number(number), sqlState };
}
