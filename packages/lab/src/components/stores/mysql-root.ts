import { withoutMsw } from 'fake-aisbf/net';
import { type Connection, type ConnectionOptions, createConnection } from 'mysql2/promise';
import { isRow, type Row, type SqlParameter } from './row.js';

const CONNECT_TIMEOUT_MS = 5_000;
const QUERY_TIMEOUT_MS = 20_000;

export interface MysqlRoot {
  root(sql: string, params?: readonly SqlParameter[]): Promise<readonly Row[]>;
  script(sql: string): Promise<void>;
  /** Resolves with true if the server responds, and rejects otherwise. */
  ping(): Promise<boolean>;
}

/**
 * Creates a client that queries a database server as root, with a new connection for each call.
 * @param name the server's name in error messages
 * @param connectionOptions says how to reach the server. It is called for each connection, because the server's address may change.
 */
export function queryAsRoot(name: string, connectionOptions: () => ConnectionOptions): MysqlRoot {
  const asRoot = async <T>(work: (connection: Connection) => Promise<T>): Promise<T> => {
    let connection: Connection | undefined;
    try {
      connection = await withoutMsw(() =>
        createConnection({
          user: 'root',
          multipleStatements: true,
          connectTimeout: CONNECT_TIMEOUT_MS,
          // MySQL 8 and later need this on connections without TLS.
          allowPublicKeyRetrieval: true,
          ...connectionOptions(),
        }),
      );
      return await work(connection);
    } catch (cause) {
      const why = cause instanceof Error ? cause.message : String(cause);
      throw new Error(`Failed to query MariaDB ${name}: ${why}. Please check that it runs, and the statement.`, { cause });
    } finally {
      // end() would hang on a suspended server.
      connection?.destroy();
    }
  };
  return {
    root: (sql, params = []) =>
      asRoot(async (connection) => {
        const [rows] = await connection.query({ sql, timeout: QUERY_TIMEOUT_MS }, [...params]);
        const list: readonly unknown[] = Array.isArray(rows) ? rows : [];
        return list.filter(isRow);
      }),
    script: (sql) => asRoot(async (connection) => void (await connection.query({ sql, timeout: QUERY_TIMEOUT_MS }))),
    ping: () => asRoot((connection) => connection.query('SELECT 1')).then(() => true),
  };
}
