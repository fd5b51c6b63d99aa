import { format } from 'mysql2';
import type { Mariadb } from '../../stores/mariadb.js';
import type { Row } from '../../stores/row.js';

export interface SchemaDump {
  /** Statements that recreate the tables and their rows in the current schema. */
  readonly sql: string;
  /** The number of tables. */
  readonly count: number;
}

/** Tables in which a running node logs its own activity. Their rows are not dumped. */
const LOG_TABLES: readonly string[] = ['dashboard_events'];

function toSqlValue(value: unknown): string | number | null | Date {
  return typeof value === 'number' || value === null || value instanceof Date ? value : String(value);
}

function insertStatement(table: string, row: Row): string {
  return format('INSERT INTO ?? (??) VALUES (?)', [table, Object.keys(row), Object.values(row).map(toSqlValue)]);
}

export async function dumpSchema(server: Mariadb, schema: string): Promise<SchemaDump> {
  const tables = await server.root('SELECT table_name AS name FROM information_schema.tables WHERE table_schema = ? ORDER BY 1', [schema]);
  const names = tables.map(({ name }) => String(name));
  const statements: string[] = [];
  for (const name of names) {
    const [definition] = await server.root(`SHOW CREATE TABLE ${schema}.${name}`);
    const createTable = String(definition?.['Create Table']);
    // The counter for the next id is not copied. MySQL derives it from the inserted rows.
    statements.push(createTable.replace(/ AUTO_INCREMENT=\d+/, ''));
    const rows = LOG_TABLES.includes(name) ? [] : await server.root(`SELECT * FROM ${schema}.${name}`);
    statements.push(...rows.map((row) => insertStatement(name, row)));
  }
  // The tables are in alphabetical order, so a foreign key may refer to a table that does not exist yet.
  return { sql: ['SET FOREIGN_KEY_CHECKS = 0', ...statements, 'SET FOREIGN_KEY_CHECKS = 1'].join(';\n'), count: names.length };
}
