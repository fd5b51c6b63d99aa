import type { Cluster, Finding, OpenFinding } from 'aisbf-check/runs';
import type { DatabaseFile } from './database-file.js';

/** A finding as the metrics last showed it. */
export interface ExportedFinding extends OpenFinding {
  readonly fingerprint: string;
  /** The fingerprints of its episodes. A finding that joins open ones has no episode of its own, and continues theirs. */
  readonly episodes: readonly string[];
  /** The specs that fail because of it. The list is empty if a built-in check fails too. */
  readonly soleSpecs: readonly string[];
  /** The balancer, stores and routes that the cluster file declared when a night last reported it. Older rows lack them. */
  readonly declared?: readonly string[];
  /** The permissions of the night that last reported it. Older rows lack them. */
  readonly allowed?: Cluster['allow'];
  /** The fields that decide whether a waiver covers the finding. */
  readonly subject: Pick<Finding, 'id' | 'culprits' | 'severity' | 'unmet'>;
}

/** The cluster whose metrics a job has written. A run that cannot start knows neither its series nor its scope. */
export interface MetricsOwner {
  readonly name: string;
  readonly series: string;
  readonly scope: string;
}

export const METRIC_TABLES = `
CREATE TABLE IF NOT EXISTS exported_findings (cluster TEXT PRIMARY KEY, findings TEXT NOT NULL);
CREATE TABLE IF NOT EXISTS metric_jobs (job TEXT NOT NULL, name TEXT NOT NULL, cluster TEXT NOT NULL, scope TEXT NOT NULL,
  PRIMARY KEY (job, name));`;

/** Remembers what the metrics last showed, so that the next night can keep or end each series. */
export class MetricTables {
  readonly #file: DatabaseFile;

  constructor(file: DatabaseFile) {
    this.#file = file;
  }

  findings(series: string): readonly ExportedFinding[] {
    const row = this.#file.current.get('SELECT findings FROM exported_findings WHERE cluster = ?', [series]);
    return row === undefined ? [] : JSON.parse(String(row['findings']));
  }

  /** Returns the latest owner first. */
  owners(job: string): readonly MetricsOwner[] {
    return this.#file.current
      .all('SELECT name, cluster, scope FROM metric_jobs WHERE job = ? ORDER BY rowid DESC', [job])
      .map((row) => ({ name: String(row['name']), series: String(row['cluster']), scope: String(row['scope']) }));
  }

  save({ name, series, scope }: MetricsOwner, jobs: readonly string[], findings: readonly ExportedFinding[]): void {
    this.#file.write((database) => {
      database.run('INSERT OR REPLACE INTO exported_findings VALUES (?, ?)', [series, JSON.stringify(findings)]);
      for (const job of jobs) database.run('INSERT OR REPLACE INTO metric_jobs VALUES (?, ?, ?, ?)', [job, name, series, scope]);
    });
  }
}
