import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Sql } from './database.js';
import { schemaStatements } from './schema-sql.js';

export const IN_MEMORY = ':memory:';

export async function openSqlite(path: string, contract: 'aisbf-0.99' | 'playbook'): Promise<Sql> {
  const { default: wasm } = await import('node-sqlite3-wasm');
  if (path !== IN_MEMORY) {
    mkdirSync(dirname(path), { recursive: true });
    // The driver's lock is a folder next to the file, which a killed node leaves behind. No other process uses this file.
    if (existsSync(`${path}.lock`)) rmSync(`${path}.lock`, { recursive: true });
  }
  const database = new wasm.Database(path);
  for (const statement of schemaStatements(contract, 'sqlite')) database.run(statement);
  return {
    backend: 'sqlite',
    query: async (sql, values = []) => database.all(sql, [...values]),
    close: async () => database.close(),
  };
}
