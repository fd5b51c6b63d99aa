/** What `dashboard-session` says of the dashboard of a node. */
export interface DashboardSessionKind {
  readonly code: 'login-failed' | 'session-refused' | 'session-lost' | 'differs-no-majority';
  readonly data: {
    /** Nodes whose sessions every node was shown. */
    readonly anchors: readonly string[];
    /** Those of them whose sessions this node accepts. */
    readonly honours: readonly string[];
    /** Nodes that accept the same sessions. */
    readonly groups: readonly (readonly string[])[];
    /** How many requests through the balancer lost their session, and how many were sent. */
    readonly lost: number;
    readonly of: number;
  };
}
