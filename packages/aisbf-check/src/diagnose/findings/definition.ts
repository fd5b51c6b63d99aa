import type { ResultCode } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { AttributionKind, Fix, Suspect, Symptom } from '../../model/finding.js';
import type { Layer, Severity } from '../../model/test-case.js';
import type { Claim } from '../rule.js';

// The types with which findings are defined. A finding is a problem that the diagnosis reports, and its suspects are the components it blames.
// A finding comes from the declarative `detect` of its definition, from a rule (hand-written code), or from a statistical comparison of failures.

/**
 * A text with placeholders in braces. `{suspect}` and `{suspects}` are the names of the suspects; every other placeholder needs a value.
 * If the grammar depends on the number of suspects, the text has the forms `one` and `several`. `all` is used if the whole cluster is blamed.
 */
export type Text = string | { readonly one: string; readonly several?: string; readonly all?: string };

export const formsOf = (text: Text): readonly string[] => (typeof text === 'string' ? [text] : Object.values(text));

export const PLACEHOLDER = /\{(\w+)\}/g;

/** A possible cause of what the title reports, and the command or log line that distinguishes it from the other causes. */
export interface PossibleCause {
  readonly cause: string;
  readonly check: string;
}

/** How a finding is stated and classified. */
export interface Wording {
  readonly title: Text;
  readonly severity: Severity;
  /** The part of the system that is at fault, or null if that is unknown. */
  readonly layer: Layer | null;
  /** The common symptom that operators would notice, such as `every-other-request-fails`, or null. */
  readonly symptom: Symptom | null;
  /** The kind of change that repairs the problem, such as `credentials`, or null if that is unknown. */
  readonly fix: Fix | null;
  /** The first thing that the user should look at. */
  readonly firstCheck: Text;
  /** Two or three causes, the most likely first, if the title states none. A variant with a title of its own does not inherit them. */
  readonly likely?: readonly [PossibleCause, PossibleCause, PossibleCause?];
}

/** The kinds of component by which failures can be grouped. */
export type ComponentKind =
  | 'node'
  | 'identity'
  | 'route'
  | 'environment'
  | 'balancer'
  /* A node as a backend of the balancer, as opposed to a node that is probed directly. */
  | 'upstream'
  | 'mysql'
  | 'redis'
  | 'node-or-store'
  | 'setting'
  | 'cluster';

/** The failures that a definition has selected, and the components that have them. */
export interface Match {
  /** The whole run, with the results of all test cases. */
  readonly view: RunView;
  readonly failures: readonly JudgedCase[];
  /** All test cases of these components, whatever their results. For a store or the cluster, these are all test cases of the run. */
  readonly cases: readonly JudgedCase[];
  readonly suspects: readonly Suspect[];
  /** The nodes that have the failures. */
  readonly nodes: readonly string[];
  /** True if several nodes have the failures, and no comparable node lacks them. */
  readonly isOnEveryNode: boolean;
}

type CasePredicate = (testCase: JudgedCase, view: RunView) => boolean;

/** Says when a finding applies. */
export interface Condition {
  /** The failures are grouped by this kind of component, and `when` is evaluated for each group. */
  readonly component: ComponentKind;
  /** Selects the test cases that failed with one of these codes. Default: all that did not pass, including inconclusive ones. */
  readonly codes?: readonly ResultCode[];
  /** Narrows the selected test cases further. */
  readonly where?: CasePredicate;
  /** The finding applies only to the groups for which this returns true. */
  readonly when?: (match: Match) => boolean;
  /** With `all`, the finding applies only if every node has the failures. With `some`, it applies only if not every node has them. */
  readonly onNodes?: 'all' | 'some';
  /** A node counts for "every node" only if one of its test cases satisfies this. Default: all nodes count. */
  readonly comparable?: CasePredicate;
  /** Failures for which this returns different values become different findings. */
  readonly splitBy?: (testCase: JudgedCase, view: RunView) => unknown;
  /** Whether several components share one finding. Default: true if the title has the form `several`. */
  readonly combine?: boolean;
}

/** Says what a finding shows and accounts for, once its condition is met. */
export interface Explanation {
  /** The effects of the failures, which get no finding of their own. Test cases that passed are ignored. */
  readonly explains?: (match: Match) => readonly JudgedCase[];
  /** The lines of evidence. Undefined lines and duplicates are dropped. Default: the reasons of the failing results. */
  readonly facts?: (match: Match) => readonly (string | undefined)[];
  /** The command that the user should run next. If it is absent or undefined, the command repeats the request that failed. */
  readonly next?: (match: Match) => string | undefined;
  /** Default: the components that have the failures. */
  readonly suspects?: (match: Match) => readonly Suspect[];
  /** Other suspects that would cause the same failures. */
  readonly rivals?: (match: Match) => readonly (readonly Suspect[])[];
  /** How certain it is that the suspects, and not the rivals, are the cause. */
  readonly attribution?: AttributionKind;
  /** The total in "3 of 20 failed". With `same-checks` it is all test cases of the same checks. Default: the same requests to other components. */
  readonly comparedWith?: Claim['comparedWith'];
}

export interface Detection extends Condition, Explanation {}

/** Overrides some fields of a finding. If a variant has none of `when`, `detect` and `refinesWhen`, a rule selects it by name. */
export interface Variant extends Partial<Wording>, Explanation {
  /** Applies the variant to a match of the finding's own `detect`. All variants that hold are applied, in their order. */
  readonly when?: (match: Match) => boolean;
  /** Detects the variant independently. It then shares only the wording of the finding. */
  readonly detect?: Detection;
  /** Overrides the wording after all other variants, whichever `detect` matched. Only the first variant for which this holds is applied. */
  readonly refinesWhen?: (match: Match) => boolean;
}

/** All that the program knows about one finding. Its page in the documentation holds prose only. */
export interface FindingDefinition extends Wording {
  readonly id: string;
  /** Absent if only a rule, the statistical attribution or a variant makes this finding. */
  readonly detect?: Detection;
  /** The values of the placeholders, for findings that `detect` makes. Rules pass their own values. */
  readonly values?: Readonly<Record<string, (match: Match) => string | undefined>>;
  readonly variants?: Readonly<Record<string, Variant>>;
  /** True if the finding proves no cause. Its `firstCheck` is then chosen by the kind of error that the failed requests got. */
  readonly followsQuotedError?: true;
  /** The ids of findings over which this one is preferred where both explain the same failures. */
  readonly outranks?: readonly string[];
}

/** The detections of a finding and of its variants. */
export const detectionsOf = (definition: FindingDefinition): readonly Detection[] =>
  [definition, ...Object.values(definition.variants ?? {})].flatMap(({ detect }) => detect ?? []);
