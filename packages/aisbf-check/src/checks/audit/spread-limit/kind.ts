export interface SpreadLimitKind {
  readonly code: 'limit-tighter' | 'limit-not-in-force' | 'limit-counted-otherwise' | 'not-declared';
  readonly data: {
    /** How the limit is counted according to the cluster file. */
    readonly declared: 'node' | 'cluster';
    /** How the limit is really counted. Null if the responses fit neither way of counting. */
    readonly counted: 'node' | 'cluster' | null;
    /** The declared limit allows this many requests in `windowSeconds`. */
    readonly requests: number;
    readonly windowSeconds: number;
    /** The number of rejected requests (`refused`) and of all requests (`of`), in total and by node. */
    readonly refused: number;
    readonly of: number;
    readonly byNode: Readonly<Record<string, { readonly refused: number; readonly of: number }>>;
    /** Nodes that rejected a client too early. */
    readonly nodes: readonly string[];
    /** The node that rejected too early, if there is exactly one. */
    readonly servedNode: string;
  };
}
