import type { Document } from 'aisbf-check/runs';
import type { RunSummary } from '../history/run-summary.js';

export interface ClusterOutcome {
  readonly cluster: string;
  /** The labels from the fleet file, plus the cluster's environment and AISBF release. */
  readonly labels: Readonly<Record<string, string>>;
  /** Absent if the cluster could not be run. */
  readonly run?: ClusterRun;
  /** Why it could not be run. */
  readonly failure?: string;
  /** Why its run, which was read from a record, is too old to pass the cluster. */
  readonly staleness?: string;
}

export interface ClusterRun {
  readonly document: Document;
  /** The report as another service may see it. A run that was read from a record sends no alerts, and has none. */
  readonly documentForAlerts?: Document;
  readonly summary: RunSummary;
  /** The AISBF release of the nodes, or undefined if none reported it. */
  readonly release?: string | undefined;
}
