import type { RunView } from '../judge/run-view.js';
import type { CaseId } from '../model/case-id.js';
import type { Finding } from '../model/finding.js';

// The diagnosis turns test results into findings, the problems that it reports. Rules propose findings, and a later step picks among them.

/** A finding that a rule proposes. */
export interface Claim {
  /** The id of that rule. */
  readonly rule: string;
  /** The finding, without the fields that the diagnosis adds later. */
  readonly finding: Omit<Finding, 'evidence' | 'checks' | 'waived' | 'next'> & {
    /** The lines of evidence. */
    readonly facts: readonly string[];
    /** The command that the user should run next, or undefined for the default. */
    readonly next: string | undefined;
  };
  /** The test cases that failed, were inconclusive or were skipped because of this problem. */
  readonly explains: readonly CaseId[];
  /** The explained test cases that show the cause itself; the others are its effects. Default: all. */
  readonly restsOn?: readonly CaseId[];
  /** Present if the claim rests on what nodes report about themselves. It is then a finding even if no test case failed. */
  readonly standsAlone?: true;
  /**
   * The total against which the failures are counted, as in "3 of 20 failed".
   * - `same-questions`: the failed requests, and the same requests to other components
   * - `same-checks`: all test cases of the same checks, so that an intermittent fault does not look like a total failure
   */
  readonly comparedWith: 'same-questions' | 'same-checks';
}

/** A rule recognizes one kind of fault in the results of a run, and proposes findings for it. */
export interface Rule {
  readonly id: string;
  /** If true, other rules do not see the test cases that this rule explains, because those say nothing about other components. */
  readonly isExclusive?: boolean;
  propose(view: RunView): readonly Claim[];
}
