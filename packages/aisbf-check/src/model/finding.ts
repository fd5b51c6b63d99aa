import type { PatternName } from './pattern-name.js';
import type { Reprieve } from './reprieve.js';
import type { Layer, Severity } from './test-case.js';

export type Symptom =
  | 'every-other-request-fails'
  | 'change-not-visible'
  | 'stale-or-cross-environment-cache'
  | 'token-works-here-not-there';
export type Fix = 'infrastructure' | 'route-policy' | 'credentials' | 'harness';
export type FactorName =
  | 'node'
  | 'identity'
  | 'route'
  | 'provider'
  | 'entry'
  | 'vantage'
  | 'environment'
  | 'store'
  | 'setting'
  | 'spec'
  | 'everything';
export type AttributionKind = 'attributed' | 'aliased' | 'ambiguous' | 'everything' | 'unattributed';

export interface Suspect {
  readonly factor: FactorName;
  readonly level: string;
}

/** Always counts: cells that the suspect takes part in, and those that it does not. */
export interface Evidence {
  readonly inside: { readonly failed: number; readonly of: number };
  readonly outside: { readonly failed: number; readonly of: number };
  readonly facts: readonly string[];
}

/** Why a finding is tolerated, and how long still: 0 on the last day. */
export interface Waived extends Reprieve {
  readonly daysLeft?: number;
  /** The earlier run that has the same finding, where that is why. */
  readonly baseline?: string;
}

/** A difference in the cluster between two runs. */
export interface ClusterChange {
  /** What it is about: `release`, `rotations`, `certificate`. */
  readonly topic: string;
  /** What changed: one component, or several nodes that changed alike. */
  readonly components: readonly Suspect[];
  /** What else it concerns: the provider of a member, the routes over a rotation. */
  readonly touches: readonly Suspect[];
  /** `aisbf-3 runs 0.99.92 (was 0.99.87)`. */
  readonly text: string;
  /** Start of the last run that saw it otherwise, ISO 8601. */
  readonly since: string;
  /** Start of the first run that saw it so. */
  readonly seen: string;
}

/** A cause that would give what the run saw, and that the run could neither prove nor rule out. */
export interface LikelyCause {
  readonly cause: string;
  /** The command or log line that tells it from the other causes. */
  readonly check: string;
}

export interface Finding {
  readonly id: string;
  /** What the run saw, in one sentence that names the suspect. It states a cause only if the run proved it. */
  readonly title: string;
  readonly severity: Severity;
  readonly symptom: Symptom | null;
  readonly layer: Layer | null;
  readonly fix: Fix | null;
  readonly culprits: readonly Suspect[];
  /** Of a finding without suspects: what tells it from others with its id. */
  readonly about?: string;
  /** Which requests of the suspects fail or come late. Absent: the finding is about a setting or content, or too few requests show it. */
  readonly pattern?: PatternName;
  readonly evidence: Evidence;
  /** Up to three causes, the most likely first. It is left out if the title states the cause. */
  readonly likely?: readonly LikelyCause[];
  readonly firstCheck: string;
  /** The command to run next. */
  readonly next: string;
  /** Ids of the checks with cells it explains. */
  readonly checks: readonly string[];
  /** The names of the specs that it explains. It is left out if there are none. */
  readonly specs?: readonly string[];
  readonly attribution: AttributionKind;
  readonly rivals: readonly (readonly Suspect[])[];
  readonly waived: Waived | null;
  /** Changes since the last green run that touch its suspects. Absent: there is none, or no such run. */
  readonly changes?: readonly ClusterChange[];
}
