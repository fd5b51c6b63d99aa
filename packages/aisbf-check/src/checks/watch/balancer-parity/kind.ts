import type { PatternName } from '../../../model/pattern-name.js';
import type { DeliveryKind } from '../delivery.js';

type FailureRate = { readonly failed: number; readonly of: number };

export interface BalancerParityKind {
  readonly code:
    | 'node-not-reached'
    | 'unknown-upstream'
    | 'balancer-failed'
    | 'too-slow'
    | 'delayed'
    | 'client-rejected'
    | DeliveryKind['code'];
  readonly data: FailureRate & {
    /** The fastest response time through the balancer, or the length of the delay. */
    readonly ms: number;
    /** The time within which every node responds directly. */
    readonly directMs: number;
    /** The share of `ms` that the distance to the cluster costs. */
    readonly distanceMs: number;
    /** The pattern of the late responses. */
    readonly delay: PatternName;
    /** The node that served all late responses. */
    readonly servedNode: string;
    /** True if the balancer does not forward `GET /`, so that empty chats were sent instead. */
    readonly isRootClosed: boolean;
    /** The number of requests through the balancer. */
    readonly requests: number;
    /** How many of those requests reached each node. */
    readonly reached: Readonly<Record<string, number>>;
    /** The `standby` setting of a node that got no request. It is absent if the cluster file does not set it. */
    readonly standby: boolean;
    /**
     * The servers behind the balancer that match no declared node. If they may be declared nodes under other names, this lists the names.
     * Otherwise it maps each name to its number of requests.
     */
    readonly upstreams: readonly string[] | Readonly<Record<string, number>>;
    /** True if those upstreams return the same listing as the declared nodes. */
    readonly respondAsNodes: boolean;
    /** An identity whose token the declared nodes accept, and one of those upstreams does not know. */
    readonly rejectedIdentity: string;
    /** The failure rate of the same requests when sent directly to the nodes. */
    readonly direct: FailureRate;
    /**
     * Set if the sequential requests failed at a regular interval. For example, `{ every: 3, of: 12 }` means that every third of 12 requests
     * failed. `first` is the position of the first failure, and `chance` is the probability of a coincidence.
     */
    readonly period: { readonly every: number; readonly first: number; readonly chance: number; readonly of: number } | null;
    /** The probability of this many failures if the balancer were as reliable as its nodes. */
    readonly chance: number;
    /** True if that probability is so low that the balancer must fail more often than its nodes. */
    readonly excess: boolean;
    /** Failures by status, or by error class where there was no response. */
    readonly statuses: Readonly<Record<string, number>>;
    /** The failure rate for each serving node. `by: 'effect'` means that the node was recognized by its response, not by a header. */
    readonly byNode: Readonly<Record<string, FailureRate & { readonly by?: 'effect' }>>;
  };
}
