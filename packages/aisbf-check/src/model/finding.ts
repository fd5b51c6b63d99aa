import type { PatternName } from './pattern-name.js';
import type { Reprieve } from './reprieve.js';
import type { UnmetExpectation } from './spec-result.js';
import type { Layer, Severity } from './test-case.js';

/** The typical symptom of a broken cluster that a finding belongs to. */
export type Symptom =
  'every-other-request-fails' | 'change-not-visible' | 'stale-or-cross-environment-cache' | 'token-works-here-not-there';
/** The area in which a finding must be fixed. `harness` is the set-up of aisbf-check itself. */
export type Fix = 'infrastructure' | 'route-policy' | 'credentials' | 'harness';
/**
 * The kinds of component that can be suspected of causing a problem.
 * - `entry`: the way into the cluster, either direct or through the balancer.
 * - `vantage`: the machine that sent the requests.
 * - `store`: MySQL or Redis.
 * - `spec`: a test that the user wrote.
 * - `everything`: the cluster as a whole.
 */
export type FactorName =
  'node' | 'identity' | 'route' | 'provider' | 'entry' | 'vantage' | 'environment' | 'store' | 'setting' | 'spec' | 'everything';
/**
 * How clearly the failures point to the suspects.
 * - `attributed`: only these suspects fit.
 * - `aliased` and `ambiguous`: other suspects fit the data too. See `Finding.rivals`.
 * - `everything`: the failures are not limited to any component.
 * - `unattributed`: no explanation was found.
 */
export type AttributionKind = 'attributed' | 'aliased' | 'ambiguous' | 'everything' | 'unattributed';

/**
 * A component that may have caused the failures, such as `{ factor: 'node', level: 'aisbf-2' }`. The field names come from the design of
 * experiments, in which a factor is something that varies between trials, and a level is one of its values.
 */
export interface Suspect {
  /** The kind of component. */
  readonly factor: FactorName;
  /** The name of the node, route, provider or other component. It has nothing to do with severity. */
  readonly level: string;
}

/** Counts the failed test cases that involve the suspects (`inside`) and those that do not (`outside`). `of` is the total of each group. */
export interface Evidence {
  readonly inside: { readonly failed: number; readonly of: number };
  readonly outside: { readonly failed: number; readonly of: number };
  readonly facts: readonly string[];
  /** The one of `facts` in which the failing component says why it fails. Reports show it first. */
  readonly quote?: string;
}

/** Why a finding is tolerated, and for how long. */
export interface Waived extends Reprieve {
  /** The days until the waiver expires. It is 0 on the last day. */
  readonly daysLeft?: number;
  /** Names the baseline run, if the finding is tolerated because that run had it too. */
  readonly baseline?: string;
}

export interface SpecFailure extends Omit<UnmetExpectation, 'isLate'> {
  readonly spec: string;
}

/** A difference in the cluster between two runs. */
export interface ClusterChange {
  /** The kind of change, such as `release`, `rotations` or `certificate`. */
  readonly topic: string;
  /** The component that changed, or several nodes that changed in the same way. */
  readonly components: readonly Suspect[];
  /** Other affected components, such as the provider of a changed rotation member, or the routes that use a changed rotation. */
  readonly touches: readonly Suspect[];
  /** The change in words, such as `aisbf-3 runs 0.99.92 (was 0.99.87)`. */
  readonly text: string;
  /** The start of the last run that saw the old state, in ISO 8601. */
  readonly since: string;
  /** The start of the first run that saw the new state, in ISO 8601. */
  readonly seen: string;
}

/** A cause that would explain the observations, but that the run could neither prove nor rule out. */
export interface LikelyCause {
  readonly cause: string;
  /** The command or log line that distinguishes this cause from the others. */
  readonly check: string;
}

/** One diagnosed problem of the cluster, with its suspects, its evidence and the next steps. */
export interface Finding {
  readonly id: string;
  /** What the run saw, in one sentence that names the suspect. It states a cause only if the run proved it. */
  readonly title: string;
  readonly severity: Severity;
  readonly symptom: Symptom | null;
  readonly layer: Layer | null;
  readonly fix: Fix | null;
  /** The components that are suspected of causing the problem. */
  readonly culprits: readonly Suspect[];
  /** Identifies the finding across runs where its suspects do not, for example if it has none, or if they are nodes of a DNS name. */
  readonly about?: string;
  /** The fingerprints of the findings that were merged into this one, or that it corrects. Another run may report them by themselves. */
  readonly replaces?: readonly string[];
  /** The pattern of the failed or slow requests, such as `every-nth`. It is absent for a wrong setting or content, or with too few requests. */
  readonly pattern?: PatternName;
  readonly evidence: Evidence;
  /** Up to three causes, the most likely first. It is left out if the title states the cause. */
  readonly likely?: readonly LikelyCause[];
  /** What an operator should inspect first. */
  readonly firstCheck: string;
  /** The lines for the cluster file that accept exactly this finding: a shared database, or differences between nodes that failed no request. */
  readonly acceptLines?: readonly string[];
  /** The command to run next. It is empty if no safe command shows the problem. */
  readonly next: string;
  /** The ids of the checks whose test cases this finding explains. */
  readonly checks: readonly string[];
  /** Only for `unattributed`: the checks whose failures the title counts, in its order. `checks` may also list checks that they blocked. */
  readonly failedChecks?: readonly string[];
  /** The names of the user's specs whose failures this finding explains. It is left out if there are none. */
  readonly specs?: readonly string[];
  /** The expectations that those specs did not meet. */
  readonly unmet?: readonly SpecFailure[];
  readonly attribution: AttributionKind;
  /** Other sets of suspects that would explain the failures too. */
  readonly rivals: readonly (readonly Suspect[])[];
  /** Set if the finding is tolerated for now, and null otherwise. */
  readonly waived: Waived | null;
  /** The changes since the last green run that affect the suspects. It is absent if there are none, or if there is no such run. */
  readonly changes?: readonly ClusterChange[];
  /** The command that lists all changes. It is absent if `aisbf-check changes` finds the cluster file by itself. */
  readonly changesCommand?: string;
}
