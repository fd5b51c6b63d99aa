import { withBasis } from '../../src/judge/judge.js';
import type { RunView } from '../../src/judge/run-view.js';
import type { TestCase } from '../../src/model/test-case.js';
import type { TestResult } from '../../src/model/test-result.js';

/** Overrides the result of the test cases that `where` selects. The default status is `fail`. */
export interface Given extends Partial<Pick<TestResult, 'status' | 'data' | 'evidence'>> {
  readonly where: (test: TestCase) => boolean;
  readonly code: string;
}

/**
 * Replaces results in an evaluated run; the last matching override wins. Use it to test code that only reads results, such as waivers and exit codes.
 * Do not simulate a fault with it: use a record of that fault, or edited responses.
 */
export function withResults(view: RunView, given: readonly Given[]): RunView {
  const cases = view.cases.map((judged) => {
    const { where, status = 'fail', data, ...result } = given.findLast((override) => override.where(judged.test)) ?? {};
    if (where === undefined) return judged;
    return withBasis(
      { ...judged, result: { ...judged.result, ...result, status, reason: '', data: { ...judged.result.data, ...data } } },
      view.responses,
    );
  });
  return { ...view, cases };
}
