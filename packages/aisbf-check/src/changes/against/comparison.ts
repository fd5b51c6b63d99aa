import type { AcceptedDifference, ComparedTopic, DifferenceKey } from '../../model/configuration-snapshot.js';

/** A setting that differs between the cluster under test (the candidate) and the cluster that `gate --against` names (the reference). */
export interface ConfigurationDifference extends DifferenceKey {
  /** The difference in one sentence. */
  readonly text: string;
  /** Only `unaccepted` fails the gate. A difference is `expected` if every deployment may have it, such as a new release. */
  readonly status: 'unaccepted' | 'accepted' | 'expected';
  /** Why it is accepted or expected. */
  readonly reason?: string;
}

/** Something that the gate did not compare, or compared only in part. */
export interface ComparisonGap {
  readonly topic: ComparedTopic | 'shared-database' | 'shared-prefixes';
  readonly reason: string;
  /** `warning` causes the finding `comparison-incomplete`. `inconclusive` causes exit code 2. */
  readonly effect: 'none' | 'warning' | 'inconclusive';
}

/** A MySQL database or a Redis key prefix that both clusters use. */
export interface SharedStore {
  readonly store: 'mysql' | 'redis';
  /** Describes in one sentence what is shared. */
  readonly text: string;
  /** True if both clusters belong to the same environment. */
  readonly isAllowed: boolean;
}

/** The result of `gate --against`. It is part of the JSON report, so fields may be added but never removed. */
export interface Comparison {
  /** Reports use these names for the two clusters. */
  readonly candidate: string;
  readonly reference: string;
  /** The value of `--against`. */
  readonly source: string;
  /** When the reference was read, in ISO 8601. */
  readonly readAt: string;
  /** The topics that were compared in full and have no difference. */
  readonly equal: readonly ComparedTopic[];
  /** The settings that no comparison sees, so they may differ within an equal topic. Reports of earlier versions lack the field. */
  readonly notSeen?: readonly string[];
  readonly differences: readonly ConfigurationDifference[];
  readonly notCompared: readonly ComparisonGap[];
  readonly shared: readonly SharedStore[];
  /** The entries of `acceptedDifferences` that match no difference, although their topic was compared. */
  readonly unusedAcceptances: readonly AcceptedDifference[];
  /** The YAML that accepts all unaccepted differences. It is empty if there are none. */
  readonly acceptLines: readonly string[];
  readonly notes: readonly string[];
}

/** Reports use these names for the two clusters. */
export type ClusterLabels = Pick<Comparison, 'candidate' | 'reference'>;

export const unacceptedDifferences = ({ differences }: Pick<Comparison, 'differences'>): readonly ConfigurationDifference[] =>
  differences.filter(({ status }) => status === 'unaccepted');

/** The ids of the findings that a comparison can report. Unlike other findings, they have no failed test cases and no lab fault. */
export const COMPARISON_FINDINGS: readonly string[] = ['environments-share-store', 'configuration-differs', 'comparison-incomplete'];
