import { tablesIn } from '../../../checks/probes/sql.js';
import { StoreLocked } from './store-outcome.js';

/** A lock that blocks a reader also blocks writers, but a row lock blocks only writers. */
const isWrite = (sql: string): boolean => !sql.startsWith('SELECT');

interface Wait {
  readonly tables: readonly string[];
  readonly writing: boolean;
  readonly error: Error;
}

/** Remembers which tables are locked, so that the next statement on them does not wait for the same lock. */
export class LockedTables {
  readonly #waits: Wait[] = [];

  recordLockTimeout(sql: string, error: Error): void {
    this.#waits.push({ tables: tablesIn(sql), writing: isWrite(sql), error });
  }

  /** @throws {StoreLocked} if the statement would wait for a known lock. A DELETE cleans up and is always tried, since the lock may be gone. */
  check(sql: string): void {
    if (sql.startsWith('DELETE')) return;
    const tables = tablesIn(sql);
    const known = this.#waits.find((wait) => (isWrite(sql) || !wait.writing) && wait.tables.every((table) => tables.includes(table)));
    if (known !== undefined) throw new StoreLocked(known.error);
  }
}
