import { type Assessment, type CaseId, type Check, type ClusterChange, type Finding, fingerprintOf } from 'aisbf-check';
import { type RunSubject, subjectOfRun } from './series.js';

/** A finding of one run. */
export interface RunFinding extends Pick<Finding, 'id' | 'title' | 'severity'> {
  /** Equal in every run that has the same finding with the same suspects. */
  readonly fingerprint: string;
  readonly isWaived: boolean;
}

/** A change in the cluster, stored with the first run that detected it. */
export interface RunChange extends Pick<ClusterChange, 'since' | 'seen' | 'text'> {
  /** The fingerprints of that run's findings whose suspects the change affects. */
  readonly findings: readonly string[];
}

/** The data that the history stores for one run. */
export interface RunSummary {
  readonly subject: RunSubject;
  /** The start of the run, in ISO 8601. */
  readonly at: string;
  readonly exitCode: number;
  /** False if the run was interrupted or inconclusive. A finding that it lacks may then still exist. */
  readonly isWhole: boolean;
  /** The side effects that the run was permitted. With fewer permissions, a run checks less. */
  readonly allowed: readonly string[];
  readonly findings: readonly RunFinding[];
  /** The test cases that passed, or failed for no known cause. Explained failures are covered by `findings`. */
  readonly results: readonly { readonly testCase: string; readonly hasPassed: boolean }[];
}

/**
 * Summarises an evaluated run for the history.
 *
 * @param checks all checks of the cluster, regardless of the run's filter
 */
export function summaryOf({ view, document, causes }: Assessment, checks: readonly Check[]): RunSummary {
  const isExplained = (id: CaseId): boolean => (causes.get(id) ?? []).some((finding) => finding.id !== 'unattributed');
  const { started, ended } = view.record;
  const isIncomplete = ended?.interrupted !== undefined || document.missingShards !== undefined;
  return {
    subject: subjectOfRun(view.record, checks),
    at: started.at,
    exitCode: document.exitCode,
    isWhole: !isIncomplete && document.verdict !== 'unknown',
    allowed: started.cluster.allow,
    findings: document.findings.map((finding) => ({
      id: finding.id,
      title: finding.title,
      severity: finding.severity,
      fingerprint: fingerprintOf(finding),
      isWaived: finding.waived !== null,
    })),
    results: view.cells.flatMap(({ id, verdict: { status } }) =>
      status === 'pass' || (status === 'fail' && !isExplained(id)) ? [{ testCase: id, hasPassed: status === 'pass' }] : [],
    ),
  };
}
