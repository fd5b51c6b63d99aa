import {
  type Assessment,
  assessmentFor,
  type CaseId,
  type Check,
  type ClusterChange,
  type Finding,
  type FindingFacts,
  findingFactsOf,
  fingerprintOf,
  passedTests,
  type RunFacts,
  runFactsOf,
  type TestsOnNodes,
  testsThatShow,
} from 'aisbf-check/runs';
import { pick } from 'es-toolkit';
import { type ClusterAndFilter, clusterAndFilterOf } from './series.js';

export interface RunFinding extends Pick<Finding, 'id' | 'title' | 'severity' | 'failedChecks' | 'replaces'> {
  /** Equal in every run that has the same finding and blames the same components. */
  readonly fingerprint: string;
  readonly isWaived: boolean;
  /** The tests that a later run must pass to resolve the finding. */
  readonly failedSpecs?: TestsOnNodes | undefined;
  readonly facts?: FindingFacts | undefined;
}

/** A change in the cluster, stored with the first run that detected it. It happened between the times `since` and `seen`. */
export interface RunChange extends Pick<ClusterChange, 'since' | 'seen' | 'text'> {
  /** The fingerprints of the related findings in that run. A finding is related if it blames a component that changed. */
  readonly findings: readonly string[];
}

export interface RunSummary {
  readonly subject: ClusterAndFilter;
  /** The start of the run, in ISO 8601. */
  readonly at: string;
  readonly exitCode: number;
  /** False if the run was interrupted, cut short or inconclusive. A finding that such a run does not report may still exist. */
  readonly isWhole: boolean;
  readonly allowed: readonly string[];
  /** The tests that passed. It is undefined for runs that an earlier version stored. */
  readonly testedSpecs?: TestsOnNodes | undefined;
  readonly facts?: RunFacts | undefined;
  readonly findings: readonly RunFinding[];
  /** The test cases that passed, and those that failed without a known cause. Failures with a known cause appear in `findings` instead. */
  readonly results: readonly { readonly testCase: string; readonly hasPassed: boolean }[];
}

/** The history knows a run by the name of its record file. This name stands in if there is no such file. */
export const nameWithoutRecord = ({ subject, at }: Pick<RunSummary, 'subject' | 'at'>): string => `${subject.name} ${at} ${subject.scope}`;

function exitCodeOf({ view, document }: Assessment): number {
  const { started, ended } = view.record;
  if (started.replayOf === undefined) return document.exitCode;
  // The replay of an earlier version ran only the failed tests, and each had to pass.
  const haveAllPassed = view.cases.length > 0 && view.cases.every(({ result }) => result.status === 'pass');
  return ended?.replayExitCode ?? (haveAllPassed ? 0 : 1);
}

/**
 * Summarises an evaluated run for the history.
 *
 * @param checks all checks of the cluster, regardless of the run's filter
 */
export function summariseRun(run: Assessment, checks: readonly Check[]): RunSummary {
  const { view, document, causes } = run;
  const isExplained = (id: CaseId): boolean => (causes.get(id) ?? []).some((finding) => finding.id !== 'unattributed');
  const { started, ended } = view.record;
  const isIncomplete = ended?.interrupted !== undefined || ended?.cutShort !== undefined || document.missingShards !== undefined;
  const results = view.cases
    .filter(({ id, result: { status } }) => status === 'pass' || (status === 'fail' && !isExplained(id)))
    .map(({ id, result }) => ({ testCase: id, hasPassed: result.status === 'pass' }));
  return {
    subject: clusterAndFilterOf(view.record, checks),
    at: started.at,
    exitCode: exitCodeOf(run),
    isWhole: !isIncomplete && document.verdict !== 'unknown',
    allowed: started.cluster.allow,
    testedSpecs: passedTests(run),
    facts: runFactsOf(run),
    findings: document.findings.map((finding, index) => {
      // Alerts take their titles and fingerprints from the history.
      const listed = assessmentFor('service', run).document.findings[index] ?? finding;
      return {
        ...pick(listed, ['id', 'title', 'severity', 'failedChecks', 'replaces']),
        fingerprint: fingerprintOf(listed),
        isWaived: finding.waived !== null,
        failedSpecs: testsThatShow(finding, run),
        facts: findingFactsOf(finding, run),
      };
    }),
    results,
  };
}
