import type { RunView } from '../judge/run-view.js';
import type { CaseId } from '../model/case-id.js';
import type { Finding } from '../model/finding.js';

/** What a rule believes: a finding and the test cases it accounts for (red ones, and unknown or not-evaluated ones that follow from it). */
export interface Claim {
  readonly rule: string;
  /** Evidence counts are filled in by the diagnosis; a rule gives the facts, and a command to run next where it knows a better one than a diagnosis. */
  readonly finding: Omit<Finding, 'evidence' | 'checks' | 'waived' | 'next'> & {
    readonly facts: readonly string[];
    readonly next: string | undefined;
  };
  readonly explains: readonly CaseId[];
  /** Those of them that show the cause itself; the others are its effects. Default: all. */
  readonly restsOn?: readonly CaseId[];
  /** It rests on what nodes say of themselves, and is a finding even if no test case failed for it. */
  readonly standsAlone?: true;
  /**
   * What the failures are counted among: `same-requests`, those that failed and the same asked elsewhere; `same-checks`, all that these
   * checks asked. The second for what fails now and then: the requests that failed there failed all, the node did not.
   */
  readonly comparedWith: 'same-questions' | 'same-checks';
}

export interface Rule {
  readonly id: string;
  /** True if the test cases that its claims explain say nothing about other components. Other rules do not see them. */
  readonly isExclusive?: boolean;
  propose(view: RunView): readonly Claim[];
}
