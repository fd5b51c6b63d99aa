import type { Json } from '../../../model/test-result.js';

/** What a check says that compares one item of all nodes. */
export interface AgreementKind {
  readonly code: 'differs' | 'differs-no-majority' | 'not-as-declared' | 'empty';
  readonly data: {
    readonly item: string;
    /** What the node has, and what was declared (or is in the database): cut where it is long. */
    readonly value: Json;
    readonly declared: Json;
    /** What the node has otherwise: `-` missing, `+` added, `~` changed. */
    readonly diff: readonly string[];
    /** True if the node has all that the majority has, so it differs by additions only. */
    readonly hasOnlyMore: boolean;
    /** Nodes that have the same as this one. */
    readonly nodes: readonly string[];
    readonly majorityNodes: readonly string[];
    /** Where no value has a majority: nodes by what they have. */
    readonly groups: readonly { readonly nodes: readonly string[]; readonly value: Json }[];
  };
}
