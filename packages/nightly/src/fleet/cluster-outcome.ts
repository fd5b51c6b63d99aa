import type { Document } from 'aisbf-check';
import type { RunSummary } from '../history/run-summary.js';

export interface ClusterOutcome {
  readonly cluster: string;
  /** The labels from the fleet file, plus the cluster's environment and AISBF release. */
  readonly labels: Readonly<Record<string, string>>;
  /** Absent if the cluster could not be run. */
  readonly run?: ClusterRun;
  /** Why it could not be run. */
  readonly failure?: string;
}

export interface ClusterRun {
  readonly document: Document;
  readonly summary: RunSummary;
  /** The AISBF release of the nodes, or undefined if none reported it. */
  readonly release?: string | undefined;
}
