import { tablesIn } from '../../../checks/probes/sql.js';
import { StoreLocked } from './store-outcome.js';

/** What a reader waits for, a writer waits for as well; a row that is locked keeps only writers waiting. */
const writes = (sql: string): boolean => !sql.startsWith('SELECT');

interface Wait {
  readonly tables: readonly string[];
  readonly writing: boolean;
  readonly error: Error;
}

/** Remembers which tables are locked, so that the next statement on them does not wait for the same lock. */
export class WaitingTables {
  readonly #waits: Wait[] = [];

  waited(sql: string, error: Error): void {
    this.#waits.push({ tables: tablesIn(sql), writing: writes(sql), error });
  }

  /** What was put there is taken away whatever is known: the lock may be gone by then. @throws {StoreLocked} where it would wait again */
  check(sql: string): void {
    if (sql.startsWith('DELETE')) return;
    const tables = tablesIn(sql);
    const known = this.#waits.find((wait) => (writes(sql) || !wait.writing) && wait.tables.every((table) => tables.includes(table)));
    if (known !== undefined) throw new StoreLocked(known.error);
  }
}
