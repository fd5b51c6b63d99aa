/** Measures how closely a lab reproduces a recorded run. A `RunView` holds a run's test cases (`cells`), each with its result (`verdict`). */
import type { CaseId, RunView } from 'aisbf-check';

/** A test case that failed or was inconclusive (`unknown`). */
export interface Difference {
  readonly id: CaseId;
  readonly status: 'fail' | 'unknown';
  /** Identifies the reason. */
  readonly code: string;
}

/** Returns the test cases of a run that failed or were inconclusive. */
export const failedOrInconclusiveCases = ({ cells }: RunView): readonly Difference[] =>
  cells.flatMap(({ id, verdict: { status, code } }) => (status === 'fail' || status === 'unknown' ? [{ id, status, code }] : []));

/** How closely a lab's failures match those of a recorded cluster. */
export interface FailureSimilarity {
  /** The number of recorded failures that the lab has too, in the same test case and with the same code. */
  readonly same: number;
  /** The number of recorded failures. */
  readonly of: number;
  /** The number of test cases that fail in the lab but passed in the record. */
  readonly more: number;
  /** `same / (of + more)`: from 0 for nothing in common to 1 for equal failures. */
  readonly share: number;
}

/** Compares a lab's run with a recorded one. An inconclusive case of the record counts as a failure only if the lab evaluated it. */
export function compareFailures(recorded: RunView, lab: RunView): FailureSimilarity {
  const evaluatedInLab = new Set(lab.cells.filter(({ verdict }) => verdict.status !== 'not-evaluated').map(({ id }) => id));
  const passedInRecord = new Set(recorded.cells.filter(({ verdict }) => verdict.status === 'pass').map(({ id }) => id));
  const recordedFailures = failedOrInconclusiveCases(recorded).filter(({ id, status }) => status === 'fail' || evaluatedInLab.has(id));
  const labFailures = new Map(failedOrInconclusiveCases(lab).map((failure) => [failure.id, failure]));
  const sharedFailures = recordedFailures.filter(({ id, status, code }) => {
    const labFailure = labFailures.get(id);
    return labFailure?.status === status && labFailure.code === code;
  });
  const extraFailures = [...labFailures.values()].filter(({ id, status }) => status === 'fail' && passedInRecord.has(id));
  const total = recordedFailures.length + extraFailures.length;
  const share = total === 0 ? 1 : sharedFailures.length / total;
  return { same: sharedFailures.length, of: recordedFailures.length, more: extraFailures.length, share };
}
