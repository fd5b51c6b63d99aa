import type { ChatKind } from '../../../engine/chat/judge-chat.js';
import type { TestResult } from '../../../model/test-result.js';
import type { StateLocation } from './neighbour-state.js';

/** The codes and the data that a result of the check `prefix-isolation` may have. A neighbour is another environment on the same Redis. */
export interface PrefixIsolationKind {
  readonly code:
    | 'prefixes-overlap'
    | 'stray-keys'
    | 'writes-into-ours'
    | 'shares-response-cache'
    | 'state-in-ours'
    | 'no-provider-state'
    | ChatKind['code'];
  readonly data: ChatKind['data'] & {
    readonly environment: string;
    /** Where the neighbour keeps the state of its providers. */
    readonly state: StateLocation;
    /** True if the prefixes overlap, but the neighbour's chat left nothing under ours. */
    readonly isSeparated: boolean;
    /** Our declared prefix and the neighbour's, of which one starts with the other. */
    readonly ours: string;
    readonly theirs: string;
    /** A node of this cluster that reads keys under an undeclared prefix. */
    readonly faultyNode: string;
    /** The prefix under which that node reads, or under which the neighbour writes its responses. */
    readonly prefix: string;
    /** The prefixes under which the neighbour's response was found instead of the declared one. */
    readonly foundUnder: readonly string[];
    /** The nodes of this cluster that return the neighbour's cached responses. */
    readonly readers: readonly string[];
    /** The result code of a failed chat through the neighbour. */
    readonly chat: string;
    /** Number of keys by undeclared prefix. */
    readonly prefixes: Readonly<Record<string, number>>;
    /** True if one of the undeclared prefixes is a default prefix of the AISBF release. */
    readonly isDefault: boolean;
    /** That default prefix. */
    readonly default: string;
    /** Neighbours that may share the default response prefix with this cluster. */
    readonly possibleSharers: readonly string[];
    /** Cache prefixes of undeclared environments that may share the default response prefix too. */
    readonly undeclaredSharers: readonly string[];
  };
}

export type PrefixResult = TestResult<PrefixIsolationKind>;
