import { tablesIn } from '../../../engine/probes/sql.js';
import { StoreLocked } from './store-outcome.js';

const isWrite = (sql: string): boolean => !sql.startsWith('SELECT');

interface LockTimeout {
  readonly tables: readonly string[];
  readonly writing: boolean;
  readonly error: Error;
}

/** Remembers which tables are locked, so that the next statement on them does not wait for the same lock. */
export class LockedTables {
  readonly #lockTimeouts: LockTimeout[] = [];

  recordLockTimeout(sql: string, error: Error): void {
    this.#lockTimeouts.push({ tables: tablesIn(sql), writing: isWrite(sql), error });
  }

  /**
   * A DELETE always passes this check, because it cleans up test data and the lock may be gone by now.
   *
   * @throws {StoreLocked} if the statement would wait for a known lock
   */
  check(sql: string): void {
    if (sql.startsWith('DELETE')) return;
    const tables = tablesIn(sql);
    // A lock that blocked a read blocks everything. A lock that blocked a write may be a row lock, which lets reads pass.
    const wouldBlock = (earlier: LockTimeout): boolean => isWrite(sql) || !earlier.writing;
    const usesSameTables = (earlier: LockTimeout): boolean => earlier.tables.every((table) => tables.includes(table));
    const blockingTimeout = this.#lockTimeouts.find((earlier) => wouldBlock(earlier) && usesSameTables(earlier));
    if (blockingTimeout !== undefined) throw new StoreLocked(blockingTimeout.error);
  }
}
