/** The result codes and data of the `dashboard-session` check, which tests that a login on one node is valid on the others. */
export interface DashboardSessionKind {
  readonly code: 'login-failed' | 'session-refused' | 'session-lost' | 'differs-no-majority';
  readonly data: {
    /** The nodes whose sessions were presented to every node. */
    readonly anchors: readonly string[];
    /** The anchors whose sessions this node accepts. */
    readonly honours: readonly string[];
    /** The nodes, grouped by the sessions that they accept. */
    readonly groups: readonly (readonly string[])[];
    /** How many requests through the balancer lost their session, and how many were sent. */
    readonly lost: number;
    readonly of: number;
  };
}
