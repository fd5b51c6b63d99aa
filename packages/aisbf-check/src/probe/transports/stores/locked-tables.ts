import { tablesIn } from '../../../checks/probes/sql.js';
import { StoreLocked } from './store-outcome.js';

const isWrite = (sql: string): boolean => !sql.startsWith('SELECT');

/** A statement that timed out while it waited for a lock. */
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
    // A lock that blocked a read blocks everything. A lock that blocked a write may be a row lock, which lets reads pass.
    const wouldBlock = (wait: Wait): boolean => isWrite(sql) || !wait.writing;
    const usesSameTables = (wait: Wait): boolean => wait.tables.every((table) => tables.includes(table));
    const known = this.#waits.find((wait) => wouldBlock(wait) && usesSameTables(wait));
    if (known !== undefined) throw new StoreLocked(known.error);
  }
}
