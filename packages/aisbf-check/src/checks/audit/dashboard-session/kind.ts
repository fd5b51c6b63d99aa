export interface DashboardSessionKind {
  readonly code: 'login-failed' | 'session-refused' | 'session-lost' | 'entry-login-fails' | 'redirects-to-node' | 'differs-no-majority';
  readonly data: {
    /** The nodes whose session cookies the check presented to the tested node. */
    readonly anchors: readonly string[];
    /** The nodes whose sessions the tested node accepts. This is a subset of `anchors`. */
    readonly honours: readonly string[];
    /** The nodes, grouped by the sessions that they accept. */
    readonly groups: readonly (readonly string[])[];
    /** The number of requests through the balancer that lost their session. */
    readonly lost: number;
    /** The number of requests that were sent through the balancer. */
    readonly of: number;
  };
}
