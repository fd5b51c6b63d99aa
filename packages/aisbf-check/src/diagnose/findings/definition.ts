import type { ResultCode } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { QuotedErrorClass } from '../../model/error-classes.js';
import type { AttributionKind, Fix, Suspect, Symptom } from '../../model/finding.js';
import type { Layer, Severity } from '../../model/test-case.js';
import type { Claim } from '../rule.js';

/**
 * A text with placeholders in braces. `{suspect}` and `{suspects}` are the names of the suspects. A title takes `{quotedSuspects}`
 * where a name such as `admin` would read as a word of the sentence. Every other placeholder needs a value.
 * If the grammar depends on the number of suspects, the text has the forms `one` and `several`. `all` is used if the whole cluster is blamed.
 */
export type Text = string | { readonly one: string; readonly several?: string; readonly all?: string };

export const formsOf = (text: Text): readonly string[] => (typeof text === 'string' ? [text] : Object.values(text));

export const PLACEHOLDER = /\{(\w+)\}/g;

/** A possible cause of a finding. `check` is an instruction that confirms it. A statement would read as something that the run saw. */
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
  /** Marks a `firstCheck` that is only a last resort. `knownAdvice` replaces it if the responses say more. */
  readonly isStockAdvice?: true;
  /** Two or three possible causes, the most likely first. A variant with its own title does not inherit the causes of its finding. */
  readonly likely?: readonly [PossibleCause, PossibleCause, PossibleCause?];
  /**
   * The classes of error for which `firstCheck` and `likely` are written. Any other error replaces them with the advice of its class.
   * Default: `any`, for a finding whose cause is proven.
   */
  readonly adviceFits?: readonly QuotedErrorClass[] | 'any';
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
  readonly view: RunView;
  readonly failures: readonly JudgedCase[];
  /** All test cases of these components, whatever their results. For a store or the cluster, these are all test cases of the run. */
  readonly cases: readonly JudgedCase[];
  readonly suspects: readonly Suspect[];
  /** The nodes that have the failures. */
  readonly nodes: readonly string[];
  /** True if there are several nodes and all of them have the failures. `Condition.comparable` says which nodes count. */
  readonly isOnEveryNode: boolean;
}

type CasePredicate = (judged: JudgedCase, view: RunView) => boolean;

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
  /** `all` requires that every node has the failures. `some` requires that at least one node is free of them. */
  readonly onNodes?: 'all' | 'some';
  /** Limits which nodes count as "every node": one test case of the node must satisfy this predicate. Default: all nodes count. */
  readonly comparable?: CasePredicate;
  /** Returns a key for a failure. Failures with different keys become different findings. */
  readonly splitBy?: (judged: JudgedCase, view: RunView) => unknown;
  /** Whether several components share one finding. Default: true if the title has the form `several`. */
  readonly combine?: boolean;
}

/** Says what a finding reports, once its condition is met. */
export interface Explanation {
  /** The effects of the failures, which get no finding of their own. Test cases that passed are ignored. */
  readonly explains?: (match: Match) => readonly JudgedCase[];
  /** The lines of evidence. Undefined lines and duplicates are dropped. Default: the reasons of the failing results. */
  readonly facts?: (match: Match) => readonly (string | undefined)[];
  /** Returns the command that the user should run next. Default: a command that repeats the failed request. */
  readonly next?: (match: Match) => string | undefined;
  /** Default: the components that have the failures. */
  readonly suspects?: (match: Match) => readonly Suspect[];
  /** Other suspects that would cause the same failures. */
  readonly rivals?: (match: Match) => readonly (readonly Suspect[])[];
  /** How certain it is that the suspects, and not the rivals, are the cause. */
  readonly attribution?: AttributionKind;
  /**
   * Says which test cases make up the 20 in "3 of 20 failed".
   * `same-checks` counts all test cases of the failed checks. The default counts the same requests to other components.
   */
  readonly comparedWith?: Claim['comparedWith'];
}

export interface Detection extends Condition, Explanation {}

/** Overrides some fields of a finding. If a variant has none of `when`, `detect` and `refinesWhen`, a rule selects it by name. */
export interface Variant extends Partial<Wording>, Explanation {
  /** Tested when the finding's own `detect` has matched. Every variant whose `when` is true is applied, in the order of definition. */
  readonly when?: (match: Match) => boolean;
  /** Detects the variant independently of the finding's own `detect`. The variant then inherits only the finding's wording. */
  readonly detect?: Detection;
  /** Like `when`, but applied last, whichever `detect` matched. Only the first variant whose `refinesWhen` is true is applied. */
  readonly refinesWhen?: (match: Match) => boolean;
}

/** All that the program knows about one finding. Its page in the documentation holds prose only. */
export interface FindingDefinition extends Wording {
  readonly id: string;
  /** Absent if the finding comes only from a rule, from statistics, or from the `detect` of a variant. */
  readonly detect?: Detection;
  /** The values of the placeholders, for findings that `detect` makes. Rules pass their own values. */
  readonly values?: Readonly<Record<string, (match: Match) => string | undefined>>;
  readonly variants?: Readonly<Record<string, Variant>>;
  /** This finding is preferred to the findings with these ids, if they explain the same failures. */
  readonly outranks?: readonly string[];
}

export const detectionsOf = (definition: FindingDefinition): readonly Detection[] =>
  [definition, ...Object.values(definition.variants ?? {})].flatMap(({ detect }) => detect ?? []);
