import type { DatabaseFile } from './database-file.js';

/** A period in which the runs of one nightly job could not test. Such runs may leave no record. */
export interface TestingGap {
  /** The name of the cluster when the gap began. Its alerts are stored under that name. */
  readonly cluster: string;
  readonly from: string;
  /** The time of the first run that could test again, or null. */
  readonly until: string | null;
  readonly runs: number;
  /** The value of `--allow` in the last run of the gap. */
  readonly allowed: readonly string[];
}

export const GAP_TABLE = 'CREATE TABLE IF NOT EXISTS gaps (job TEXT PRIMARY KEY, gap TEXT NOT NULL) WITHOUT ROWID;';

export class GapTable {
  readonly #file: DatabaseFile;

  constructor(file: DatabaseFile) {
    this.#file = file;
  }

  get(job: string): TestingGap | undefined {
    const row = this.#file.current.get('SELECT gap FROM gaps WHERE job = ?', [job]);
    return row === undefined ? undefined : JSON.parse(String(row['gap']));
  }

  set(job: string, gap: TestingGap): void {
    this.#file.write((database) => database.run('INSERT OR REPLACE INTO gaps VALUES (?, ?)', [job, JSON.stringify(gap)]));
  }
}
