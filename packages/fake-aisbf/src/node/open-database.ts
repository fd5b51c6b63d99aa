import { join } from 'node:path';
import type { NodeConfig } from './config.js';
import { type NodeDatabase, nodeDatabase, type Sql, type SqlRow } from './database.js';
import { schemaSql } from './schema-sql.js';
import { openSqlite } from './sqlite.js';

export interface OpenDatabaseOptions {
  readonly config: NodeConfig;
  readonly contract: 'aisbf-0.99' | 'playbook';
  /** Imitates the release that always fails to open MySQL (docs/internals/aisbf D1). */
  readonly neverOpensMysql: boolean;
  readonly log: (line: string) => void;
}

const isRow = (value: unknown): value is SqlRow => typeof value === 'object' && value !== null;

/** Like real AISBF, the client connects anew for each statement. */
async function openMysql(options: OpenDatabaseOptions): Promise<Sql> {
  const { createConnection } = await import('mysql2/promise');
  const { database } = options.config.aisbf;
  const connect = ({ multipleStatements } = { multipleStatements: false }) =>
    createConnection({
      host: database.mysql_host ?? '',
      port: database.mysql_port,
      user: database.mysql_user ?? '',
      password: database.mysql_password ?? '',
      database: database.mysql_database ?? '',
      connectTimeout: 10_000,
      // MySQL 8 and later require this without TLS, and the driver of real AISBF allows it.
      allowPublicKeyRetrieval: true,
      multipleStatements,
    });
  const connection = await connect({ multipleStatements: true });
  try {
    const [schemas] = await connection.query("SELECT table_schema FROM information_schema.tables WHERE table_name = 'account_tiers'");
    // Imitates a bug of real AISBF: it looks for this table in all visible schemas, and fails if several schemas have the table.
    if (Array.isArray(schemas) && schemas.length > 1) throw new Error('Unread result found');
    await connection.query(schemaSql(options.contract));
    if (options.contract === 'playbook') {
      for (const provider of options.config.providers.values()) {
        await connection.query('INSERT IGNORE INTO providers (name, type) VALUES (?, ?)', [provider.id, provider.type]);
      }
    }
  } finally {
    await connection.end();
  }
  return {
    backend: 'mysql',
    async query(sql, values = []) {
      const shortLived = await connect();
      try {
        const [rows] = await shortLived.query(sql, [...values]);
        const list: readonly unknown[] = Array.isArray(rows) ? rows : [];
        return list.filter(isRow);
      } finally {
        shortLived.destroy();
      }
    },
    close: async () => {},
  };
}

const expandHome = (path: string, home: string): string => path.replace(/^~(?=\/)/, home);

/**
 * Opens the database configured in aisbf.json. If MySQL cannot be opened, the node falls back to its own empty SQLite file until it is
 * restarted. As with real AISBF, clients get no sign of this.
 */
export async function openDatabase(options: OpenDatabaseOptions): Promise<NodeDatabase> {
  const { aisbf, home } = options.config;
  const defaultPath = join(home, '.aisbf', 'aisbf.db');
  const logAndWrap = (sql: Sql): NodeDatabase => {
    options.log(`CONFIG DATABASE INSTANCE REGISTERED [backend: ${sql.backend}]`);
    return nodeDatabase(sql);
  };
  const { database } = aisbf;
  const hasMysqlSettings = Boolean(database.mysql_host && database.mysql_user && database.mysql_database);
  if (database.type === 'mysql' && hasMysqlSettings) {
    try {
      if (options.neverOpensMysql) throw new Error("'DatabaseManager' object has no attribute '_mysql_pool'");
      return logAndWrap(await openMysql(options));
    } catch (error) {
      options.log(`Failed to initialize database: ${error instanceof Error ? error.message : String(error)}`);
      return logAndWrap(await openSqlite(defaultPath, options.contract));
    }
  }
  const path = database.type === 'sqlite' && database.sqlite_path ? expandHome(database.sqlite_path, home) : defaultPath;
  return logAndWrap(await openSqlite(path, options.contract));
}
