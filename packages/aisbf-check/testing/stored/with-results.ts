import { withBasis } from '../../src/judge/judge.js';
import type { RunView } from '../../src/judge/run-view.js';
import type { TestCase } from '../../src/model/test-case.js';
import type { TestResult } from '../../src/model/test-result.js';

/** These test cases have that result; default status: fail. */
export interface Given extends Partial<Pick<TestResult, 'status' | 'data' | 'evidence'>> {
  readonly where: (testCase: TestCase) => boolean;
  readonly code: string;
}

/**
 * A judged record in which some results are replaced; a later one wins. For functions of results as such: attribution, waivers, exit codes.
 * What a fault does to results is not written down this way: that takes a record of it, or edited responses.
 */
export function withResults(view: RunView, given: readonly Given[]): RunView {
  const cells = view.cells.map((one) => {
    const { where, status = 'fail', data, ...result } = given.findLast((other) => other.where(one.cell)) ?? {};
    if (where === undefined) return one;
    return withBasis(
      { ...one, verdict: { ...one.verdict, ...result, status, reason: '', data: { ...one.verdict.data, ...data } } },
      view.seen,
    );
  });
  return { ...view, cells };
}
