import type { Document } from 'aisbf-check';
import type { RunSummary } from '../history/run-summary.js';

/** The result of one cluster of a fleet (a group of clusters that are checked together). */
export interface ClusterOutcome {
  readonly cluster: string;
  /** The labels from the fleet file, plus the cluster's environment and AISBF release. */
  readonly labels: Readonly<Record<string, string>>;
  /** Absent if the cluster could not be run. */
  readonly run?: ClusterRun;
  /** Why it could not be run. */
  readonly failure?: string;
}

/** A run that produced a result. */
export interface ClusterRun {
  /** The full result, as `--json` prints it. */
  readonly document: Document;
  /** The part of the result that the history stores. */
  readonly summary: RunSummary;
  /** The AISBF release of the nodes, or undefined if none reported it. */
  readonly release?: string | undefined;
}
