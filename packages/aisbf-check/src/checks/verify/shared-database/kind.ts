import type { ChatKind } from '../../../engine/chat/judge-chat.js';
import type { TestResult } from '../../../model/test-result.js';

/**
 * The four proofs that a node uses the declared database, which is the one in the cluster file. The node knows a token that is already
 * there, or one that the run has just inserted (a canary row). Or it writes a row there, for a chat or for a dashboard request.
 * The values are the older names under which records store the proofs.
 */
const STORED_PROOF_NAMES = {
  'existing-token': 'read',
  'canary-row': 'mutates',
  'usage-row': 'spends',
  'dashboard-log-row': 'visit',
} as const;

type Proof = keyof typeof STORED_PROOF_NAMES;

/**
 * Returns the result data that says which proof decided. Records store it under the older key `rung`.
 *
 * @example decidedBy('canary-row') // { rung: 'mutates' }
 */
export const decidedBy = (proof: Proof) => ({ rung: STORED_PROOF_NAMES[proof] });

/** The codes and the data that a result of the check `shared-database` may have. A result has only some of the data fields. */
export interface SharedDatabaseKind {
  readonly code:
    | 'token-unknown' // The node does not know the existing token.
    | 'row-not-seen' // The node does not know the canary row.
    | 'row-vanished' // Something else deleted the canary row.
    | 'usage-not-written' // A chat or a dashboard request left no row.
    | 'dashboard-elsewhere' // The dashboard behind the balancer writes to another database.
    | 'neighbour-writes-here' // Another environment writes to the declared database.
    | 'disabled-ignored' // A node would call a disabled provider.
    | 'schema-incomplete'
    | 'schema-visible-twice'
    | ChatKind['code'];
  readonly data: ChatKind['data'] & {
    /** Which proof decided. See {@link decidedBy}. */
    readonly rung: (typeof STORED_PROOF_NAMES)[Proof];
    /** Why a dashboard request proved nothing: its log table cannot be read, or no dashboard responded. */
    readonly visit: 'unreadable' | 'unserved';
    /** For each undeclared upstream of the balancer, how many dashboard requests left no row. It is empty if no header names upstreams. */
    readonly upstreams: Readonly<Record<string, number>>;
    /** The neighbour that writes to the declared database. */
    readonly environment: string;
    /** The nodes that would call any disabled provider. */
    readonly faultyNodes: readonly string[];
    /** For each disabled provider, the nodes that would still call it. */
    readonly ignoredBy: Readonly<Record<string, readonly string[]>>;
    /** Whether the node knows an existing token. A node on a copy of the database does, and a node on an empty SQLite file does not. */
    readonly knowsDeclaredToken: boolean;
    /** How long the node took to know a new row. It is set if the node lagged, as it does when it reads from a replica. */
    readonly shownMs: number;
    /** Why the new token could not be inserted. */
    readonly problems: readonly string[];
    /** The number of usage rows that one chat added. */
    readonly risen: number;
    /** True if that row took a while, as on a replica. It may then be the row of an earlier chat through another node. */
    readonly isRowLate: boolean;
    /** The result code of the chat, if it did not complete. */
    readonly chat: string;
    /** Missing columns by table. */
    readonly missing: Readonly<Record<string, readonly string[]>>;
    /** The SQL statement that failed. */
    readonly query: string;
    /** AISBF schemas that the nodes' account may see. */
    readonly schemas: readonly string[];
  };
}

export type DatabaseResult = TestResult<SharedDatabaseKind>;
