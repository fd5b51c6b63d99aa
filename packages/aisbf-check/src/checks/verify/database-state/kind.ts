import type { PatternName } from '../../../model/pattern-name.js';

export interface DatabaseStateKind {
  readonly code:
    | 'connection-limit'
    | 'connections-killed'
    | 'statements-aborted'
    | 'restarted'
    | 'table-locked'
    | 'read-only'
    | 'nodes-cannot-write'
    | 'nodes-cannot-read'
    | 'table-unreadable'
    | 'row-malformed'
    | 'usage-lost'
    | 'lock-released'
    | 'slow-writes'
    | 'slow';
  readonly data: {
    readonly message: string;
    /** The cluster file key of the account that was refused. It is absent if only MySQL's own counter shows the refusals. */
    readonly setting: string;
    /** The number of connections that MySQL refused since the run began. */
    readonly refused: number;
    /** The connection limit, and the number of open connections at the end of the run. */
    readonly maxConnections: number;
    readonly openConnections: number;
    readonly tables: readonly string[];
    /** The only node whose chats leave no usage rows. */
    readonly faultyNode: string;
    /** Says which chats leave no usage rows: the chats of one node (`by-kind`), or some chats of any node (`some`). */
    readonly failurePattern: PatternName;
    /** True if the lock blocks reads as well as writes. */
    readonly blocksReads: boolean;
    /** True if the server reports that it is read-only and no write was attempted. */
    readonly readOnly: boolean;
    /** The median time of a statement that reads nothing. */
    readonly statementMs: number;
    /** The shortest time to open a connection. */
    readonly connectMs: number;
    /** The larger of `statementMs` and `connectMs`, or the longest stall. */
    readonly ms: number;
    /** The fastest response of a node to a request that needs a token lookup in MySQL. */
    readonly lookUpMs: number;
    /** The fastest response of a node to any other request. */
    readonly otherMs: number;
    /** True if MySQL is slow only at times. */
    readonly stalls: boolean;
    /** How MySQL is slow: always, only when connecting, or in pauses. */
    readonly delay: PatternName;
    /** The number of identical statements that were late during stalls. */
    readonly late: number;
    /** The number of identical statements that were sent. */
    readonly of: number;
    /** How often nodes were late on requests that need MySQL. */
    readonly lateNodes: number;
  };
}
