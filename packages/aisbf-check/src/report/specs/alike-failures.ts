import { httpResponseOf } from '../../contracts/http-response.js';
import { groupedBy } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { type SpecFailure, specFailures, valuesOf } from './spec-failures.js';

/** Failures that a report shows as one block. */
export interface AlikeFailures {
  readonly example: SpecFailure;
  /** These include the example. */
  readonly failures: readonly SpecFailure[];
}

const FIRST_ERROR_STATUS = 300;

/** Tests fail alike if they get the same error, or if their responses miss the same expectation. */
export function failureKindOf(testCase: JudgedCase, view: RunView): string {
  const { status, reason, evidence } = testCase.verdict;
  const { expected, received } = valuesOf(testCase, view);
  const observation = view.seen.get(evidence[0] ?? '');
  const isError = observation?.outcome.kind === 'unanswered' || (httpResponseOf(observation)?.status ?? 0) >= FIRST_ERROR_STATUS;
  return `${status} ${(isError ? received : expected) ?? reason}`;
}

export const alikeFailures = memoizePerObject((view: RunView): readonly AlikeFailures[] => {
  const byKind = groupedBy(specFailures(view), ({ first }) => failureKindOf(first, view));
  return [...byKind.values()].flatMap((failures) => (failures[0] === undefined ? [] : { example: failures[0], failures }));
});
