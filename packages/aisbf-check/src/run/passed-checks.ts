import type { Check } from '../checks/core/check.js';
import { allChecks } from '../checks/registry.js';
import { type CaseId, caseId } from '../model/case-id.js';
import type { TestCase } from '../model/test-case.js';
import type { TestResult } from '../model/test-result.js';
import type { RunRecord } from '../record/events.js';

/**
 * Keeps the results of checks that passed in all their test cases. Every other check is judged once more from the record, so that a run says of a
 * failure exactly what `judge` will: which of several failures a test case meets first depends on the order of responses.
 */
export class PassedChecks {
  readonly #results = new Map<string, Map<CaseId, TestResult>>();
  readonly #others: Set<string>;

  /** @param checks of the run. One's own may read more than their responses, so they are always judged again. */
  constructor(checks: readonly Check[]) {
    this.#others = new Set(checks.filter((check) => !allChecks.includes(check)).map(({ id }) => id));
  }

  add(testCase: TestCase, result: TestResult): void {
    const { check } = testCase;
    if (result.status !== 'pass') this.#others.add(check);
    else this.#results.set(check, (this.#results.get(check) ?? new Map()).set(caseId(testCase), result));
  }

  /** None of a run that was cut off: its record decides what counts. */
  resultsFor({ ended }: RunRecord): ReadonlyMap<CaseId, TestResult> {
    if (ended === undefined || ended.interrupted !== undefined) return new Map();
    return new Map([...this.#results].flatMap(([check, results]) => (this.#others.has(check) ? [] : [...results])));
  }
}
