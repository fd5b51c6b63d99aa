import type { ChatKind } from '../scenarios/chat-result.js';

/** What `prefix-isolation` says of the cluster file, of all keys in Redis, and of a neighbour. */
export interface PrefixIsolationKind {
  readonly code: 'prefixes-overlap' | 'stray-keys' | 'writes-into-ours' | ChatKind['code'];
  readonly data: ChatKind['data'] & {
    /** The neighbour. */
    readonly environment: string;
    /** Two declared prefixes of which one begins with the other. */
    readonly ours: string;
    readonly theirs: string;
    /** A node of this cluster that reads stray keys. */
    readonly faultyNode: string;
    /** Under which that node reads, or the neighbour writes its responses. */
    readonly prefix: string;
    /** Under which they were found, where that is not the declared one. */
    readonly foundUnder: readonly string[];
    /** What a chat through the neighbour came to. */
    readonly chat: string;
    /** Number of keys by undeclared prefix. */
    readonly prefixes: Readonly<Record<string, number>>;
    /** Whether one of them is what the release uses where none is set, and which. */
    readonly isDefault: boolean;
    readonly default: string;
    /** Neighbours that may share the default response prefix with this cluster. */
    readonly possibleSharers: readonly string[];
    /** Cache prefixes of undeclared environments that may share it. */
    readonly undeclaredSharers: readonly string[];
  };
}
