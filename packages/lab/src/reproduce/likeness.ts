import type { CaseId, RunView } from 'aisbf-check';

/** A test case that did not pass. */
export interface Difference {
  readonly id: CaseId;
  readonly status: 'fail' | 'unknown';
  readonly code: string;
}

/** Returns the test cases of a run that failed or were inconclusive. */
export const differencesOf = ({ cells }: RunView): readonly Difference[] =>
  cells.flatMap(({ id, verdict: { status, code } }) => (status === 'fail' || status === 'unknown' ? [{ id, status, code }] : []));

/** How closely a lab's failures match those of a recorded cluster. */
export interface Likeness {
  /** The number of recorded failures that the lab has too, in the same test case and with the same code. */
  readonly same: number;
  /** The number of recorded failures. */
  readonly of: number;
  /** The number of test cases that fail in the lab but passed in the record. */
  readonly more: number;
  /** The Jaccard index (1901): from 0 for nothing in common to 1 for equal failures. */
  readonly share: number;
}

/** Compares a lab's run with a recorded one. A case that was inconclusive in the record counts only if the lab evaluated it. */
export function likenessOf(recorded: RunView, lab: RunView): Likeness {
  const evaluatedInLab = new Set(lab.cells.filter(({ verdict }) => verdict.status !== 'not-evaluated').map(({ id }) => id));
  const passedInRecord = new Set(recorded.cells.filter(({ verdict }) => verdict.status === 'pass').map(({ id }) => id));
  const recordedFailures = differencesOf(recorded).filter(({ id, status }) => status === 'fail' || evaluatedInLab.has(id));
  const labFailures = new Map(differencesOf(lab).map((failure) => [failure.id, failure]));
  const same = recordedFailures.filter(
    ({ id, status, code }) => labFailures.get(id)?.status === status && labFailures.get(id)?.code === code,
  ).length;
  const more = [...labFailures.values()].filter(({ id, status }) => status === 'fail' && passedInRecord.has(id)).length;
  const total = recordedFailures.length + more;
  return { same, of: recordedFailures.length, more, share: total === 0 ? 1 : same / total };
}
