import type { RunView } from '../judge/run-view.js';
import type { CaseId } from '../model/case-id.js';
import type { Finding } from '../model/finding.js';

/** A finding that a rule proposes, with the test cases that it explains: failed ones, and those that are inconclusive or skipped as a result. */
export interface Claim {
  readonly rule: string;
  /** The diagnosis adds the failure counts. A rule gives the facts, and a command to run next if it knows a better one than the default. */
  readonly finding: Omit<Finding, 'evidence' | 'checks' | 'waived' | 'next'> & {
    readonly facts: readonly string[];
    readonly next: string | undefined;
  };
  readonly explains: readonly CaseId[];
  /** The explained test cases that show the cause itself; the others are its effects. Default: all. */
  readonly restsOn?: readonly CaseId[];
  /** Present if the claim rests on what nodes report about themselves. It is then a finding even if no test case failed. */
  readonly standsAlone?: true;
  /**
   * The test cases among which the failures are counted. `same-questions` counts the failed requests and the same requests elsewhere.
   * `same-checks` counts all test cases of the same checks, so that an intermittent fault does not look like a total failure.
   */
  readonly comparedWith: 'same-questions' | 'same-checks';
}

/** A rule recognizes one kind of fault in the results of a run, and proposes findings for it. */
export interface Rule {
  readonly id: string;
  /** True if the test cases that its claims explain say nothing about other components. Other rules do not see them. */
  readonly isExclusive?: boolean;
  propose(view: RunView): readonly Claim[];
}
