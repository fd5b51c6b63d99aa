import type { Json } from '../../../model/test-result.js';

export interface AgreementKind {
  readonly code: 'differs' | 'differs-no-majority' | 'not-as-declared' | 'empty';
  readonly data: {
    /** The id of what was compared, such as `models` or `version`. */
    readonly item: string;
    /** The node's value, and the expected value from the cluster file or the database. Long values are truncated. */
    readonly value: Json;
    readonly declared: Json;
    /** The differences: `-` missing, `+` added, `~` changed. */
    readonly diff: readonly string[];
    /** The entries of `acceptedDifferences` that would accept them, as lines of YAML. */
    readonly acceptLines: readonly string[];
    /** True if the node has all that the majority has, so it differs by additions only. */
    readonly hasOnlyMore: boolean;
    /** True if the difference fails no run by itself. */
    readonly isWarning: boolean;
    /** The nodes that have the same value as this node. */
    readonly nodes: readonly string[];
    /** The nodes whose value `diff` starts from: the largest other group. */
    readonly comparedWith: readonly string[];
    readonly majorityNodes: readonly string[];
    /** The nodes grouped by value. Set if no value has a majority. */
    readonly groups: readonly { readonly nodes: readonly string[]; readonly value: Json }[];
  };
}
