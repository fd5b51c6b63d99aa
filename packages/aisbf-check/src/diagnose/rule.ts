import type { RunView } from '../judge/run-view.js';
import type { CaseId } from '../model/case-id.js';
import type { QuotedErrorClass } from '../model/error-classes.js';
import type { FactorName, Finding } from '../model/finding.js';

/** The definition, variants and values from which a finding is worded. */
export interface ChosenWording {
  readonly id: string;
  readonly variants: readonly (string | undefined)[];
  readonly values: Readonly<Record<string, string | number>>;
}

/** A finding that a rule proposes. */
export interface Claim {
  /** The id of the proposing rule. */
  readonly rule: string;
  /** The finding as proposed, without the fields that the diagnosis adds later. Its texts are made again from the final `wording`. */
  readonly finding: Omit<Finding, 'evidence' | 'checks' | 'waived' | 'next'> & {
    /** The lines of evidence. */
    readonly facts: readonly string[];
    /** The command that the user should run next, or undefined for the default. */
    readonly next: string | undefined;
  };
  /** A rule that a user has written has none. */
  readonly wording?: ChosenWording;
  /** The test cases that failed, were inconclusive or were skipped because of this problem. */
  readonly explains: readonly CaseId[];
  /** The part of `explains` that shows the cause itself. The other test cases are only effects. Default: all of `explains`. */
  readonly restsOn?: readonly CaseId[];
  /** The claims in whose place this one stands. Waivers, baselines and alerts may still name them. */
  readonly replaced?: readonly Claim[];
  /** Set if the claim joins several that differ only in their suspects of one kind. */
  readonly merged?: { readonly kind: FactorName; readonly parts: readonly Claim[] };
  readonly adviceFits?: readonly QuotedErrorClass[] | 'any' | undefined;
  /** The fact that quotes the failing component. */
  readonly quote?: string;
  /** Reports the finding even if no test case failed. It is set if the evidence is what nodes report about themselves. */
  readonly standsAlone?: true;
  /**
   * The total against which the failures are counted, as in "3 of 20 failed".
   * - `same-questions`: the failed requests, plus the identical requests that went to other components
   * - `same-checks`: all test cases of the same checks, so that an intermittent fault does not look like a total failure
   */
  readonly comparedWith: 'same-questions' | 'same-checks';
}

/** A rule recognizes one kind of fault in the results of a run, and proposes findings for it. */
export interface Rule {
  readonly id: string;
  /** If true, the test cases that this rule explains are hidden from other rules, because they are no evidence about other components. */
  readonly isExclusive?: boolean;
  propose(view: RunView): readonly Claim[];
}
