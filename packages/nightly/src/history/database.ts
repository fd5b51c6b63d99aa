import { DatabaseSync, type SQLInputValue, type StatementResultingChanges, type StatementSync } from 'node:sqlite';
import { pathToFileURL } from 'node:url';
import type { Row } from './rows.js';

export const IN_MEMORY = ':memory:';

type Values = readonly SQLInputValue[];

/** SQLite accepts no host in a URI, so the host of a UNC path becomes part of the path. */
function uriOf(file: string): string {
  const { host, pathname } = pathToFileURL(file);
  return `file://${host && `//${host}`}${pathname}?nolock=1`;
}

/** A connection without SQLite's own locks, which a network drive may lack. The locks of lock.ts take their place. */
export class Database implements Disposable {
  readonly #connection: DatabaseSync;
  readonly #lockForRead: (() => Disposable) | undefined;

  /** @param lockForRead is for a file that other commands may replace. With it, the connection is read-only. */
  constructor(file: string, lockForRead?: () => Disposable) {
    const location = file === IN_MEMORY ? file : uriOf(file);
    this.#connection = new DatabaseSync(location, { readOnly: lockForRead !== undefined });
    this.#lockForRead = lockForRead;
  }

  all(sql: string, values: Values = []): readonly Row[] {
    using _lock = this.#lockForRead?.();
    return this.prepare(sql).all(...values);
  }

  get(sql: string, values: Values = []): Row | undefined {
    using _lock = this.#lockForRead?.();
    return this.prepare(sql).get(...values);
  }

  run(sql: string, values: Values = []): StatementResultingChanges {
    return this.prepare(sql).run(...values);
  }

  prepare(sql: string): StatementSync {
    return this.#connection.prepare(sql);
  }

  exec(sql: string): void {
    this.#connection.exec(sql);
  }

  [Symbol.dispose](): void {
    this.#connection[Symbol.dispose]();
  }
}
