import type { CaseId, RunView } from 'aisbf-check';
import { specFailureOf } from './spec-failures.js';

export interface Difference {
  readonly id: CaseId;
  readonly status: 'fail' | 'unknown';
  readonly code: string;
  /** The expectation and the HTTP status at which a spec failed. Unrelated failures of specs share a code. */
  readonly detail: string | undefined;
}

export function failedOrInconclusiveCases(view: RunView): readonly Difference[] {
  return view.cells.flatMap((testCase) => {
    const { status, code, data } = testCase.verdict;
    if (status !== 'fail' && status !== 'unknown') return [];
    const failure = specFailureOf(view, testCase);
    return [{ id: testCase.id, status, code, detail: failure && `${failure.assertion?.kind} ${data.status}` }];
  });
}

export interface FailureSimilarity {
  /** The number of recorded failures that the lab reproduces, in the same test case and with the same code. */
  readonly same: number;
  /** The total number of recorded failures, as in "3 of 5". */
  readonly of: number;
  /** The number of extra failures: test cases that fail in the lab but passed in the recorded run. */
  readonly more: number;
  /** The reproduced failures divided by all recorded and extra failures. It is 0 for nothing in common, and 1 for equal failures. */
  readonly share: number;
}

export function compareFailures(recorded: RunView, lab: RunView): FailureSimilarity {
  const evaluatedInLab = new Set(lab.cells.filter(({ verdict }) => verdict.status !== 'not-evaluated').map(({ id }) => id));
  const passedInRecord = new Set(recorded.cells.filter(({ verdict }) => verdict.status === 'pass').map(({ id }) => id));
  // An inconclusive test case counts as a failure too, but only if the lab evaluated that test case.
  const recordedFailures = failedOrInconclusiveCases(recorded).filter(({ id, status }) => status === 'fail' || evaluatedInLab.has(id));
  const labFailures = new Map(failedOrInconclusiveCases(lab).map((failure) => [failure.id, failure]));
  const reproducedFailures = recordedFailures.filter(({ id, status, code, detail }) => {
    const labFailure = labFailures.get(id);
    return labFailure?.status === status && labFailure.code === code && labFailure.detail === detail;
  });
  const extraFailures = [...labFailures.values()].filter(({ id, status }) => status === 'fail' && passedInRecord.has(id));
  const total = recordedFailures.length + extraFailures.length;
  const share = total === 0 ? 1 : reproducedFailures.length / total;
  return { same: reproducedFailures.length, of: recordedFailures.length, more: extraFailures.length, share };
}
