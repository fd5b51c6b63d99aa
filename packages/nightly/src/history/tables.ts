import { FACT_TABLES } from './fact-tables.js';
import { GAP_TABLE } from './gap-table.js';
import { METRIC_TABLES } from './metric-tables.js';
import { SPEC_TABLES } from './spec-tables.js';

/** The schema version, stored in the file. New versions only add tables, so an older program can still use a newer file. */
export const TABLES_VERSION = 9;

/** Despite its name, the column `cluster` holds the id of a series. Only in the tables `series` and `addresses` does it identify a cluster. */
export const TABLES = `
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
