import type { ClusterState } from 'aisbf-check/runs';
import { groupBy } from 'es-toolkit';
import type { Database } from 'node-sqlite3-wasm';
import type { SentAlert } from '../alerts/sent-alert.js';
import { clusterIdOf, type KnownAddress } from './cluster-id.js';
import { DatabaseFile, IN_MEMORY } from './database-file.js';
import { addFacts, FACT_TABLES, forgetFacts, readFactSets } from './fact-tables.js';
import type { CaseFailureCounts } from './flakiness.js';
import { GAP_TABLE, GapTable } from './gap-table.js';
import { METRIC_TABLES, MetricTables } from './metric-tables.js';
import type { RunChange, RunFinding, RunSummary } from './run-summary.js';
import type { ClusterAndFilter, Series } from './series.js';
import { addSpecs, forgetSpecs, readSpecLists, SPEC_TABLES } from './spec-tables.js';

/** As a `since` argument, this includes every run, because the empty string sorts before all ISO 8601 times. */
export const ALL_TIME = '';

const monthOf = (isoTime: string): string => isoTime.slice(0, 7);

/** The schema version, stored in the file. New versions only add tables, so an older program can still use a newer file. */
const TABLES_VERSION = 9;

/** Despite its name, the column `cluster` holds the id of a series. Only in the tables `series` and `addresses` does it identify a cluster. */
const TABLES = `
CREATE TABLE IF NOT EXISTS runs (id INTEGER PRIMARY KEY, file TEXT UNIQUE NOT NULL, cluster TEXT NOT NULL, at TEXT NOT NULL,
  exit_code INTEGER NOT NULL, is_whole INTEGER NOT NULL, is_forgotten INTEGER NOT NULL DEFAULT 0);
CREATE INDEX IF NOT EXISTS runs_by_time ON runs (cluster, at);
CREATE TABLE IF NOT EXISTS findings (run INTEGER NOT NULL REFERENCES runs (id), fingerprint TEXT NOT NULL, id TEXT NOT NULL, title TEXT NOT NULL,
  severity TEXT NOT NULL, is_waived INTEGER NOT NULL);
CREATE INDEX IF NOT EXISTS findings_by_run ON findings (run);
CREATE TABLE IF NOT EXISTS failed_checks (run INTEGER NOT NULL REFERENCES runs (id), fingerprint TEXT NOT NULL, checks TEXT NOT NULL,
  PRIMARY KEY (run, fingerprint)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS replaced_findings (run INTEGER NOT NULL REFERENCES runs (id), fingerprint TEXT NOT NULL, replaces TEXT NOT NULL,
  PRIMARY KEY (run, fingerprint)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS results (cluster TEXT NOT NULL, test_case TEXT NOT NULL, month TEXT NOT NULL, runs INTEGER NOT NULL, failures INTEGER NOT NULL,
  changes INTEGER NOT NULL, last_passed TEXT, last_failed TEXT, PRIMARY KEY (cluster, test_case, month)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS alerts (cluster TEXT NOT NULL, channel TEXT NOT NULL, fingerprint TEXT NOT NULL, kind TEXT NOT NULL,
  severity TEXT NOT NULL, at TEXT NOT NULL, PRIMARY KEY (cluster, channel, fingerprint)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS last_results (cluster TEXT NOT NULL, test_case TEXT NOT NULL, has_passed INTEGER NOT NULL,
  PRIMARY KEY (cluster, test_case)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS series (id TEXT PRIMARY KEY, name TEXT NOT NULL, cluster TEXT NOT NULL, scope TEXT NOT NULL) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS addresses (name TEXT NOT NULL, cluster TEXT NOT NULL, address TEXT NOT NULL,
  PRIMARY KEY (name, cluster, address)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS permissions (run INTEGER PRIMARY KEY REFERENCES runs (id), allowed TEXT NOT NULL);
CREATE TABLE IF NOT EXISTS uploads (target TEXT NOT NULL, file TEXT NOT NULL, PRIMARY KEY (target, file)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS states (cluster TEXT PRIMARY KEY, state TEXT NOT NULL);
CREATE TABLE IF NOT EXISTS changes (cluster TEXT NOT NULL, since TEXT NOT NULL, seen TEXT NOT NULL, text TEXT NOT NULL, findings TEXT NOT NULL);
${SPEC_TABLES}
${FACT_TABLES}
${GAP_TABLE}
${METRIC_TABLES}
PRAGMA user_version = ${TABLES_VERSION};
`;

/** Results are aggregated by month, so 10,000 runs of 400 test cases need only a few thousand rows. */
const ADD_RESULT = `INSERT INTO results VALUES (?, ?, ?, 1, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET runs = runs + 1, failures = failures + excluded.failures,
  changes = changes + excluded.changes, last_passed = COALESCE(excluded.last_passed, last_passed), last_failed = COALESCE(excluded.last_failed, last_failed)`;

type Row = Readonly<Record<string, unknown>>;

// Rows are not validated: only this class writes them, and validation would cost 10% of the run time.
const text = (row: Row, column: string): string => String(row[column]);
const textOrNull = (row: Row, column: string): string | null => (row[column] === null ? null : text(row, column));
const number = (row: Row, column: string): number => Number(row[column]);
const flag = (row: Row, column: string): boolean => row[column] === 1;

function oneOf<T extends string>(row: Row, column: string, values: readonly [T, ...T[]]): T {
  return values.find((value) => value === row[column]) ?? values[0];
}

const SEVERITIES = ['critical', 'error', 'warning'] as const;
const ALERT_KINDS = ['new', 'worse', 'spreading', 'reminder', 'resolved', 'untested'] as const;

/** The permissions are unknown for runs that an earlier version added. */
const allowedIn = (row: Row): Pick<PastRun, 'allowed'> =>
  row['allowed'] === null ? {} : { allowed: text(row, 'allowed').split(',').filter(Boolean) };

const findingOf = (row: Row): RunFinding => ({
  fingerprint: text(row, 'fingerprint'),
  id: text(row, 'id'),
  title: text(row, 'title'),
  severity: oneOf(row, 'severity', SEVERITIES),
  isWaived: flag(row, 'is_waived'),
  ...(row['checks'] === null ? {} : { failedChecks: text(row, 'checks').split(',') }),
  ...(row['replaces'] === null ? {} : { replaces: JSON.parse(text(row, 'replaces')) }),
});

const changeOf = (row: Row): RunChange => ({
  since: text(row, 'since'),
  seen: text(row, 'seen'),
  text: text(row, 'text'),
  findings: JSON.parse(text(row, 'findings')),
});

const withChanges = (changes: readonly RunChange[] | undefined): Pick<PastRun, 'changes'> => (changes === undefined ? {} : { changes });

export type PastRun = Omit<RunSummary, 'results' | 'subject' | 'allowed'> &
  Partial<Pick<RunSummary, 'allowed'>> & {
    /** The cluster changes that this run was the first to detect. Absent if there are none. */
    readonly changes?: readonly RunChange[];
  };

export interface PastSeries extends Series {
  readonly runs: number;
  /** Start of the last run, ISO 8601. */
  readonly at: string;
  readonly exitCode: number;
}

export class HistoryStore implements Disposable {
  readonly #databaseFile: DatabaseFile;
  readonly gaps: GapTable;
  readonly metrics: MetricTables;

  /** @param file is created if it does not exist; `:memory:` stores nothing on disk. Commands open a file with `openHistory` */
  constructor(readonly file: string) {
    this.#databaseFile = new DatabaseFile(file);
    this.gaps = new GapTable(this.#databaseFile);
    this.metrics = new MetricTables(this.#databaseFile);
    try {
      // Running the CREATE statements on an up-to-date file would cost 10% of the command's run time.
      const isUpToDate = this.#databaseFile.exists && this.#database.get('PRAGMA user_version')?.['user_version'] === TABLES_VERSION;
      if (!isUpToDate) this.inTransaction(() => this.#database.exec(TABLES));
    } catch (error) {
      this[Symbol.dispose]();
      throw error;
    }
  }

  get #database(): Database {
    return this.#databaseFile.current;
  }

  get isInMemory(): boolean {
    return this.file === IN_MEMORY;
  }

  [Symbol.dispose](): void {
    this.#databaseFile[Symbol.dispose]();
  }

  /** Each transaction copies the file, so a loop of writes belongs into one. */
  inTransaction<T>(work: () => T): T {
    return this.#databaseFile.write(work);
  }

  /** Returns whether a record was ever added, even if its run has since been forgotten. */
  has(file: string): boolean {
    return this.#database.get('SELECT 1 FROM runs WHERE file = ?', [file]) !== null;
  }

  hasRun({ subject, at }: Pick<RunSummary, 'subject' | 'at'>): boolean {
    return this.#database.get('SELECT 1 FROM runs WHERE cluster = ? AND at = ?', [this.seriesOf(subject).id, at]) !== null;
  }

  /** Adds runs, which must be in chronological order. It skips those that another command has just added. */
  add(runs: readonly { readonly file: string; readonly summary: RunSummary }[]): void {
    if (runs.length === 0) return;
    this.#databaseFile.write((_, renewLock) => {
      for (const { file, summary } of runs) {
        if (!this.has(file)) this.#addOne(file, summary);
        renewLock();
      }
    });
  }

  state(series: string): ClusterState | undefined {
    const row = this.#database.get('SELECT state FROM states WHERE cluster = ?', [series]);
    return row === null ? undefined : JSON.parse(text(row, 'state'));
  }

  addChanges(series: string, changes: readonly RunChange[], state: ClusterState): void {
    this.inTransaction(() => {
      this.#database.run('INSERT OR REPLACE INTO states VALUES (?, ?)', [series, JSON.stringify(state)]);
      for (const { since, seen, text, findings } of changes)
        this.#database.run('INSERT INTO changes VALUES (?, ?, ?, ?, ?)', [series, since, seen, text, JSON.stringify(findings)]);
    });
  }

  /** Returns the addresses of all clusters with a name. */
  knownAddresses(name: string): readonly KnownAddress[] {
    return this.#database
      .all('SELECT cluster, address FROM addresses WHERE name = ?', [name])
      .map((row) => ({ cluster: text(row, 'cluster'), address: text(row, 'address') }));
  }

  /** The series may not have any runs yet. */
  seriesOf(clusterAndFilter: ClusterAndFilter): Series {
    const { name, scope } = clusterAndFilter;
    const cluster = clusterIdOf(clusterAndFilter, this.knownAddresses(name));
    return { id: scope === '' ? cluster : `${cluster} ${scope}`, name, cluster, scope };
  }

  /** Older versions of this tool stored no addresses. */
  filesWithoutAddress(): readonly { readonly cluster: string; readonly file: string }[] {
    return this.#database
      .all('SELECT cluster, file FROM runs WHERE cluster NOT IN (SELECT id FROM series UNION SELECT cluster FROM addresses)')
      .map((row) => ({ cluster: text(row, 'cluster'), file: text(row, 'file') }));
  }

  addAddresses(name: string, cluster: string, addresses: readonly string[]): void {
    this.inTransaction(() => {
      for (const address of addresses) this.#database.run('INSERT OR IGNORE INTO addresses VALUES (?, ?, ?)', [name, cluster, address]);
    });
  }

  fileWithoutFacts(series: string, at: string): string | undefined {
    const row = this.#database.get('SELECT file FROM runs WHERE cluster = ? AND at = ? AND id NOT IN (SELECT run FROM run_facts)', [
      series,
      at,
    ]);
    return row === null ? undefined : text(row, 'file');
  }

  addFacts(file: string, summary: RunSummary): void {
    this.inTransaction(() => addFacts(this.#database, file, summary));
  }

  #addOne(file: string, summary: RunSummary): void {
    const { subject, at, exitCode, isWhole, allowed, findings, results } = summary;
    const database = this.#database;
    const { id: series, name, cluster, scope } = this.seriesOf(subject);
    this.addAddresses(name, cluster, subject.addresses);
    database.run('INSERT OR IGNORE INTO series VALUES (?, ?, ?, ?)', [series, name, cluster, scope]);
    const values = [file, series, at, exitCode, isWhole ? 1 : 0];
    const { lastInsertRowid: run } = database.run(
      'INSERT INTO runs (file, cluster, at, exit_code, is_whole) VALUES (?, ?, ?, ?, ?)',
      values,
    );
    database.run('INSERT INTO permissions VALUES (?, ?)', [run, allowed.join()]);
    for (const { fingerprint, id, title, severity, isWaived, failedChecks, replaces } of findings) {
      database.run('INSERT INTO findings VALUES (?, ?, ?, ?, ?, ?)', [run, fingerprint, id, title, severity, isWaived ? 1 : 0]);
      if (failedChecks !== undefined)
        database.run('INSERT OR REPLACE INTO failed_checks VALUES (?, ?, ?)', [run, fingerprint, failedChecks.join()]);
      if (replaces !== undefined)
        database.run('INSERT OR REPLACE INTO replaced_findings VALUES (?, ?, ?)', [run, fingerprint, JSON.stringify(replaces)]);
    }
    addSpecs(database, run, summary);
    addFacts(database, file, summary);
    this.#addResults(series, at, results);
  }

  #addResults(series: string, at: string, results: RunSummary['results']): void {
    const database = this.#database;
    const lastResults = new Map(
      database
        .all('SELECT test_case, has_passed FROM last_results WHERE cluster = ?', [series])
        .map((row) => [row['test_case'], row['has_passed'] === 1]),
    );
    using addResult = asDisposable(database.prepare(ADD_RESULT));
    using saveLastResult = asDisposable(database.prepare('INSERT OR REPLACE INTO last_results VALUES (?, ?, ?)'));
    for (const { testCase, hasPassed } of results) {
      const passedLastTime = lastResults.get(testCase);
      const hasChanged = passedLastTime !== undefined && passedLastTime !== hasPassed;
      const failures = hasPassed ? 0 : 1;
      const changes = hasChanged ? 1 : 0;
      const passedAt = hasPassed ? at : null;
      const failedAt = hasPassed ? null : at;
      addResult.run([series, testCase, monthOf(at), failures, changes, passedAt, failedAt]);
      if (passedLastTime !== hasPassed) saveLastResult.run([series, testCase, hasPassed ? 1 : 0]);
    }
  }

  /** Returns every series that has a run since a time (ISO 8601), most recently run first. */
  series(since = ALL_TIME): readonly PastSeries[] {
    // With MAX, SQLite takes the unaggregated `exit_code` from the row that has the maximum.
    const rows = this.#database.all(
      `SELECT r.cluster AS id, COALESCE(s.name, r.cluster) AS name, COALESCE(s.cluster, r.cluster) AS cluster, COALESCE(s.scope, '') AS scope,
         COUNT(*) AS runs, MAX(r.at) AS at, r.exit_code
       FROM runs r LEFT JOIN series s ON s.id = r.cluster WHERE r.is_forgotten = 0 AND r.at >= ? GROUP BY r.cluster ORDER BY MAX(r.at) DESC`,
      [since],
    );
    return rows.map((row) => ({
      id: text(row, 'id'),
      name: text(row, 'name'),
      cluster: text(row, 'cluster'),
      scope: text(row, 'scope'),
      runs: number(row, 'runs'),
      at: text(row, 'at'),
      exitCode: number(row, 'exit_code'),
    }));
  }

  firstCluster(): string | undefined {
    const row = this.#database.get(
      "SELECT cluster FROM runs WHERE cluster NOT IN (SELECT id FROM series WHERE scope <> '') ORDER BY at LIMIT 1",
    );
    return row === null ? undefined : text(row, 'cluster');
  }

  addressesOf(cluster: string): readonly string[] {
    return this.#database.all('SELECT address FROM addresses WHERE cluster = ?', [cluster]).map((row) => text(row, 'address'));
  }

  /** Returns the runs of a series since a time (ISO 8601), oldest first, without their test results. */
  runs(seriesId: string, since: string): readonly PastRun[] {
    const database = this.#database;
    const rows = database.all(
      `SELECT id, at, exit_code, is_whole, allowed, list, fact_set FROM runs
       LEFT JOIN permissions p ON p.run = id LEFT JOIN tested_specs t ON t.run = id LEFT JOIN run_facts f ON f.run = id
       WHERE cluster = ? AND at >= ? AND is_forgotten = 0 ORDER BY at`,
      [seriesId, since],
    );
    const findingRows = database.all(
      `SELECT f.*, c.checks, s.list, p.replaces FROM findings f JOIN runs r ON r.id = f.run
       LEFT JOIN failed_specs s ON s.run = f.run AND s.fingerprint = f.fingerprint
       LEFT JOIN replaced_findings p ON p.run = f.run AND p.fingerprint = f.fingerprint
       LEFT JOIN failed_checks c ON c.run = f.run AND c.fingerprint = f.fingerprint WHERE r.cluster = ? AND r.at >= ?`,
      [seriesId, since],
    );
    const changes = database.all('SELECT * FROM changes WHERE cluster = ? AND seen >= ? ORDER BY rowid', [seriesId, since]).map(changeOf);
    const changesAt = groupBy(changes, ({ seen }) => seen);
    const specLists = readSpecLists(database);
    const factSets = readFactSets(database, seriesId);
    const byRun = groupBy(findingRows, (row) => number(row, 'run'));
    return rows.map((row) => ({
      at: text(row, 'at'),
      exitCode: number(row, 'exit_code'),
      isWhole: flag(row, 'is_whole'),
      ...allowedIn(row),
      ...withChanges(changesAt[text(row, 'at')]),
      testedSpecs: specLists.get(row['list']),
      facts: factSets.get(row['fact_set'])?.run,
      findings: (byRun[number(row, 'id')] ?? []).map((found) => ({
        ...findingOf(found),
        failedSpecs: specLists.get(found['list']),
        facts: factSets.get(row['fact_set'])?.findings[text(found, 'fingerprint')],
      })),
    }));
  }

  /** Returns the test cases that failed in or after the month of `since`, most frequent first. */
  failedCases(seriesId: string, since: string): readonly CaseFailureCounts[] {
    const rows = this.#database.all(
      `SELECT test_case, SUM(runs) AS runs, SUM(failures) AS failures, SUM(changes) AS changes, MAX(last_passed) AS last_passed, MAX(last_failed) AS last_failed
       FROM results WHERE cluster = ? AND month >= ? GROUP BY test_case HAVING SUM(failures) > 0 ORDER BY SUM(failures) DESC, test_case`,
      [seriesId, monthOf(since)],
    );
    return rows.map((row) => ({
      testCase: text(row, 'test_case'),
      runs: number(row, 'runs'),
      failures: number(row, 'failures'),
      changes: number(row, 'changes'),
      lastPassed: textOrNull(row, 'last_passed'),
      lastFailed: textOrNull(row, 'last_failed'),
    }));
  }

  addAlert(channel: string, { cluster, fingerprint, kind, severity, at }: SentAlert & { readonly cluster: string }): void {
    const values = [cluster, channel, fingerprint, kind, severity, at];
    this.inTransaction(() => this.#database.run('INSERT OR REPLACE INTO alerts VALUES (?, ?, ?, ?, ?, ?)', values));
  }

  alerts(seriesId: string, channel: string): readonly SentAlert[] {
    const rows = this.#database.all('SELECT fingerprint, kind, severity, at FROM alerts WHERE cluster = ? AND channel = ?', [
      seriesId,
      channel,
    ]);
    return rows.map((row) => ({
      fingerprint: text(row, 'fingerprint'),
      kind: oneOf(row, 'kind', ALERT_KINDS),
      severity: oneOf(row, 'severity', SEVERITIES),
      at: text(row, 'at'),
    }));
  }

  addUploads(target: string, files: readonly string[]): void {
    this.inTransaction(() => {
      for (const file of files) this.#database.run('INSERT OR IGNORE INTO uploads VALUES (?, ?)', [target, file]);
    });
  }

  uploads(target: string): readonly string[] {
    return this.#database.all('SELECT file FROM uploads WHERE target = ? ORDER BY file', [target]).map((row) => text(row, 'file'));
  }

  removeUpload(target: string, file: string): void {
    this.inTransaction(() => this.#database.run('DELETE FROM uploads WHERE target = ? AND file = ?', [target, file]));
  }

  /** Forgets the runs before a time, and the results of earlier months. @returns the number of forgotten runs */
  forget(before: string): number {
    return this.#databaseFile.write((database) => {
      database.run('DELETE FROM findings WHERE run IN (SELECT id FROM runs WHERE at < ?)', [before]);
      database.run('DELETE FROM replaced_findings WHERE run IN (SELECT id FROM runs WHERE at < ?)', [before]);
      database.run('DELETE FROM failed_checks WHERE run IN (SELECT id FROM runs WHERE at < ?)', [before]);
      database.run('DELETE FROM permissions WHERE run IN (SELECT id FROM runs WHERE at < ?)', [before]);
      forgetSpecs(database, before);
      forgetFacts(database, before);
      database.run('DELETE FROM changes WHERE seen < ?', [before]);
      database.run('DELETE FROM results WHERE month < ?', [monthOf(before)]);
      // The rows of `runs` are only marked, not deleted. The record files may still exist, and must not be added again.
      return database.run('UPDATE runs SET is_forgotten = 1 WHERE at < ? AND is_forgotten = 0', [before]).changes;
    });
  }
}

/** Makes a prepared statement disposable, because the driver does not finalize it automatically. */
function asDisposable<T extends { finalize(): void }>(statement: T): T & Disposable {
  return Object.assign(statement, { [Symbol.dispose]: () => statement.finalize() });
}
