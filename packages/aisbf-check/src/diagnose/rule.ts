import type { RunView } from '../judge/run-view.js';
import type { CaseId } from '../model/case-id.js';
import type { QuotedErrorClass } from '../model/error-classes.js';
import type { FactorName, Finding } from '../model/finding.js';

/** What the texts of a finding are made from. */
export interface ChosenWording {
  /** The id of the finding's definition, which holds its title and advice, such as `node-unreachable`. */
  readonly id: string;
  /** The variants of that definition that apply. Each replaces some of its texts, and a later one wins. */
  readonly variants: readonly (string | undefined)[];
  /** The values of the placeholders in the texts. */
  readonly values: Readonly<Record<string, string | number>>;
  /** The nodes that stand in for "every node" in the title, if the run saw the problem on these only. */
  readonly onlyOn?: readonly string[];
}

/**
 * A claim is a proposed finding: one possible cause, the components that it blames, and the test cases that it would explain.
 * Several claims may explain the same failures. They compete, and those that remain become the findings of the run.
 *
 * @example
 * aisbf-2 refuses every connection. A rule claims `node-unreachable`, with the suspect aisbf-2 in `finding.culprits`. The claim explains
 * the failed test cases on aisbf-2, and the chats that got 502 through the balancer because of it.
 */
export interface Claim {
  /** The id of the proposing rule. */
  readonly rule: string;
  /**
   * The finding as proposed, without the fields that the diagnosis adds later. Its `culprits` are the suspects, and its `attribution` says
   * how clearly the failures point to them. Its texts are made again from the final `wording`.
   */
  readonly finding: Omit<Finding, 'evidence' | 'checks' | 'waived' | 'next'> & {
    /** The lines of evidence. */
    readonly facts: readonly string[];
    /** The command that the user should run next, or undefined for the default. */
    readonly next: string | undefined;
  };
  /** The finding's texts are made from this wording. */
  readonly wording: ChosenWording;
  /** The test cases that failed, were inconclusive or were skipped because of this problem. */
  readonly explains: readonly CaseId[];
  /**
   * The part of `explains` that is evidence of the cause itself, such as the failed calls to a provider. The other test cases are only
   * effects, such as the chats that were then skipped. Default: all of `explains`.
   */
  readonly restsOn?: readonly CaseId[];
  /** The earlier claims that this one corrects or absorbs. They are kept because waivers, baselines and alerts may still name them. */
  readonly replaced?: readonly Claim[];
  /** Set if the claim joins several (`parts`) that differ only in their suspects of one `kind`, such as the same claim about 3 nodes. */
  readonly merged?: { readonly kind: FactorName; readonly parts: readonly Claim[] };
  /** The classes of error for which the finding's advice was written. If the responses quote another error, its advice is used instead. */
  readonly adviceFits?: readonly QuotedErrorClass[] | 'any' | undefined;
  /** The line of `finding.facts` in which the failing component itself says why it fails. */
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
